version: v2
clean: true
plugins:
  - local: protoc-gen-ts_proto
    out: src/node/core/peers/generated
    opt:
      - env=node
      - importSuffix=.js
      - esModuleInterop=true
      - outputServices=grpc-js
      - forceLong=bigint
      - oneof=unions-value
      - useOptionals=none
      - outputJsonMethods=false
      - outputPartialMethods=false
      - useDate=false
