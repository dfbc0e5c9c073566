version: v2
modules:
  - path: proto
lint:
  use:
    - STANDARD
  except:
    # Connect is a bidirectional stream with the same message type in both directions.
    - RPC_REQUEST_STANDARD_NAME
    - RPC_RESPONSE_STANDARD_NAME
    - RPC_REQUEST_RESPONSE_UNIQUE
  ignore:
    # The names in these files are defined by gRPC.
    - proto/grpc
breaking:
  use:
    - WIRE
