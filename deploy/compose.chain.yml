# Moves the three nodes to another chain, which is empty if its name is new:
#   CHAIN=second docker compose -f docker-compose.yml -f deploy/compose.chain.yml up -d node1 node2 node3
# The first chain stays in the volumes, and `docker compose up -d` returns to it.
x-node: &node
  environment:
    MINICHAIN_NETWORK_NAME: ${CHAIN:?is missing, set it to a name for the chain}
    MINICHAIN_NODE_DATA_DIR: /data/chains/${CHAIN}
    MINICHAIN_BLOCKCHAIN_RETARGET_INTERVAL: ${RETARGET_INTERVAL:-0}
    MINICHAIN_BLOCKCHAIN_TARGET_SPACING_SECONDS: ${TARGET_SPACING:-10}
    # From the shell or .env.
    MINICHAIN_COINS_ENABLED:
    MINICHAIN_COINS_REWARD:
    MINICHAIN_COINS_HALVING_INTERVAL:
    MINICHAIN_COINS_MATURITY:

services:
  node1: *node
  node2: *node
  node3: *node
  node: *node
