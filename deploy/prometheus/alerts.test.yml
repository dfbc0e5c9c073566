# Run with `promtool test rules alerts.test.yml`. Each alert has a case in which it fires and a case in which it does
# not.
# Series have one value every 5 s: 1x6 is 1 and six more 1s, and 1+2x6 is 1, 3, 5 and so on. The metrics are defined in
# src/**/*.metrics.ts.
rule_files:
  - alerts.yml
evaluation_interval: 5s
tests:
  - name: reports a node that is unreachable for 30 s, but not a missed scrape
    interval: 5s
    input_series:
      - series: up{job="minichain",instance="node1:8091"}
        values: 1x6 0x30
      - series: up{job="minichain",instance="node2:8091"}
        values: 1x6 0x4 1x26
    alert_rule_test:
      - eval_time: 55s
        alertname: MinichainNodeDown
        exp_alerts: []
      - eval_time: 65s
        alertname: MinichainNodeDown
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node1:8091
            exp_annotations:
              summary: node1:8091 is not responding
              description: Prometheus has had no metrics from this node for 30 s. The node is down, hung or unreachable.
              runbook: docs/alerts.md#minichainnodedown
      - eval_time: 2m
        alertname: MinichainNodeDown
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node1:8091
            exp_annotations:
              summary: node1:8091 is not responding
              description: Prometheus has had no metrics from this node for 30 s. The node is down, hung or unreachable.
              runbook: docs/alerts.md#minichainnodedown

  - name: names a node that is down by the id that its target has
    interval: 5s
    input_series:
      - series: up{job="minichain",instance="added:8094",node="node-4"}
        values: 0x30
    alert_rule_test:
      - eval_time: 1m
        alertname: MinichainNodeDown
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: added:8094
              node: node-4
            exp_annotations:
              summary: node-4 is not responding
              description: Prometheus has had no metrics from this node for 30 s. The node is down, hung or unreachable.
              runbook: docs/alerts.md#minichainnodedown

  - name: reports three restarts as a loop, but not two
    interval: 5s
    input_series:
      - series: process_start_time_seconds{job="minichain",instance="node-1:8091",node="node-1"}
        values: 100x20 200x20 300x20 400x20
      - series: process_start_time_seconds{job="minichain",instance="node-2:8091",node="node-2"}
        values: 100x20 200x20 300x40
    alert_rule_test:
      - eval_time: 6m
        alertname: MinichainRestartLoop
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 restarts repeatedly
              description: The node was started 3 times within 15 minutes. The end of its log shows why it exited.
              runbook: docs/alerts.md#minichainrestartloop
      - eval_time: 5m
        alertname: MinichainRestartLoop
        exp_alerts: []

  - name: reports three restarts of a pod whose address changes each time
    interval: 5s
    input_series:
      - series: process_start_time_seconds{job="minichain",instance="10.0.0.1:8091",node="minichain-0"}
        values: 100x20 stale
      - series: process_start_time_seconds{job="minichain",instance="10.0.0.2:8091",node="minichain-0"}
        values: _x21 200x20 stale
      - series: process_start_time_seconds{job="minichain",instance="10.0.0.3:8091",node="minichain-0"}
        values: _x42 300x20 stale
      - series: process_start_time_seconds{job="minichain",instance="10.0.0.4:8091",node="minichain-0"}
        values: _x63 400x40
    alert_rule_test:
      - eval_time: 5m
        alertname: MinichainRestartLoop
        exp_alerts: []
      - eval_time: 7m
        alertname: MinichainRestartLoop
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              node: minichain-0
            exp_annotations:
              summary: minichain-0 restarts repeatedly
              description: The node was started 3 times within 15 minutes. The end of its log shows why it exited.
              runbook: docs/alerts.md#minichainrestartloop

  - name: reports a node without sessions for a minute, unless it knows no peers
    interval: 5s
    input_series:
      - series: minichain_peers_connected{job="minichain",instance="node-1:8091",node="node-1",direction="inbound"}
        values: 1x6 0x30
      - series: minichain_peers_connected{job="minichain",instance="node-1:8091",node="node-1",direction="outbound"}
        values: '0x40'
      - series: minichain_peers_connected{job="minichain",instance="node-2:8091",node="node-2",direction="inbound"}
        values: '0x40'
      - series: minichain_peers_connected{job="minichain",instance="node-2:8091",node="node-2",direction="outbound"}
        values: 1x40
      - series: minichain_peers_connected{job="minichain",instance="node-3:8091",node="node-3",direction="inbound"}
        values: 0x10 1x30
      - series: minichain_peers_connected{job="minichain",instance="node-3:8091",node="node-3",direction="outbound"}
        values: '0x40'
      - series: minichain_peers_connected{job="minichain",instance="alone:8091",node="alone",direction="inbound"}
        values: '0x40'
      - series: minichain_peers_connected{job="minichain",instance="alone:8091",node="alone",direction="outbound"}
        values: '0x40'
      - series: minichain_peers_known{job="minichain",instance="node-1:8091",node="node-1"}
        values: 2x40
      - series: minichain_peers_known{job="minichain",instance="node-2:8091",node="node-2"}
        values: 2x40
      - series: minichain_peers_known{job="minichain",instance="node-3:8091",node="node-3"}
        values: 2x40
      - series: minichain_peers_known{job="minichain",instance="alone:8091",node="alone"}
        values: '0x40'
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainNoPeers
        exp_alerts: []
      - eval_time: 2m
        alertname: MinichainNoPeers
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 has no peers
              description: The node receives no blocks and cannot announce its own. Blocks that it mines now will be disconnected later.
              runbook: docs/alerts.md#minichainnopeers

  - name: reports a tip that does not change while the others advance
    interval: 5s
    input_series:
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1000+7x100
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1000+7x100
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-3:8091",node="node-3"}
        values: 1000+7x12 1084x88
      - series: minichain_chain_work{job="minichain",instance="node-1:8091",node="node-1"}
        values: 16+16x100
      - series: minichain_chain_work{job="minichain",instance="node-2:8091",node="node-2"}
        values: 16+16x100
      - series: minichain_chain_work{job="minichain",instance="node-3:8091",node="node-3"}
        values: 16+16x12 208x88
    alert_rule_test:
      - eval_time: 2m
        alertname: MinichainTipStale
        exp_alerts: []
      - eval_time: 5m
        alertname: MinichainTipStale
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-3:8091
              node: node-3
            exp_annotations:
              summary: The tip of node-3 is not advancing with the other nodes
              description: The node's tip has not changed for 2 minutes, and another node's chain has more work. The node is cut off, or rejects the other nodes' blocks.
              runbook: docs/alerts.md#minichaintipstale

  - name: ignores an idle network, and a block that reaches one node a scrape late
    interval: 5s
    input_series:
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1000+7x12 1084x100 1091x50
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1000+7x12 1084x101 1091x49
      - series: minichain_chain_work{job="minichain",instance="node-1:8091",node="node-1"}
        values: 16+16x12 208x100 224x50
      - series: minichain_chain_work{job="minichain",instance="node-2:8091",node="node-2"}
        values: 16+16x12 208x101 224x49
    alert_rule_test:
      - eval_time: 5m
        alertname: MinichainTipStale
        exp_alerts: []
      - eval_time: 8m
        alertname: MinichainTipStale
        exp_alerts: []
      - eval_time: 9m30s
        alertname: MinichainTipStale
        exp_alerts: []
      - eval_time: 12m30s
        alertname: MinichainTipStale
        exp_alerts: []

  - name: reports a stale tip until the node catches up, with a block every 5 minutes
    interval: 5s
    input_series:
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1000x12 2000x60 3000x60 4000x60
      - series: minichain_chain_tip_fingerprint{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1000x160 4000x35
      - series: minichain_chain_work{job="minichain",instance="node-1:8091",node="node-1"}
        values: 16x12 32x60 48x60 64x60
      - series: minichain_chain_work{job="minichain",instance="node-2:8091",node="node-2"}
        values: 16x160 64x35
    alert_rule_test:
      - eval_time: 2m30s
        alertname: MinichainTipStale
        exp_alerts: []
      - eval_time: 4m
        alertname: MinichainTipStale
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: The tip of node-2 is not advancing with the other nodes
              description: The node's tip has not changed for 2 minutes, and another node's chain has more work. The node is cut off, or rejects the other nodes' blocks.
              runbook: docs/alerts.md#minichaintipstale
      - eval_time: 5m50s
        alertname: MinichainTipStale
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: The tip of node-2 is not advancing with the other nodes
              description: The node's tip has not changed for 2 minutes, and another node's chain has more work. The node is cut off, or rejects the other nodes' blocks.
              runbook: docs/alerts.md#minichaintipstale
      - eval_time: 10m
        alertname: MinichainTipStale
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: The tip of node-2 is not advancing with the other nodes
              description: The node's tip has not changed for 2 minutes, and another node's chain has more work. The node is cut off, or rejects the other nodes' blocks.
              runbook: docs/alerts.md#minichaintipstale
      - eval_time: 13m40s
        alertname: MinichainTipStale
        exp_alerts: []

  - name: reports a partition in which both sides keep mining
    interval: 5s
    input_series:
      - series: minichain_chain_settled_fingerprint{job="minichain",instance="node-1:8091",node="node-1"}
        values: 100x11 200x5 300x5 400x5 500x5
      - series: minichain_chain_settled_fingerprint{job="minichain",instance="node-2:8091",node="node-2"}
        values: 100x11 200x5 300x5 400x5 500x5
      - series: minichain_chain_settled_fingerprint{job="minichain",instance="node-3:8091",node="node-3"}
        values: 100x11 201x5 301x5 401x5 501x5
      - series: minichain_sync_active{job="minichain",instance="node-1:8091",node="node-1"}
        values: '0x40'
      - series: minichain_sync_active{job="minichain",instance="node-2:8091",node="node-2"}
        values: '0x40'
      - series: minichain_sync_active{job="minichain",instance="node-3:8091",node="node-3"}
        values: 0 1 0 1x2 0x40
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainTipsDisagree
        exp_alerts: []
      - eval_time: 2m30s
        alertname: MinichainTipsDisagree
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
            exp_annotations:
              summary: The nodes are on different chains
              description: The nodes have had no common tip for more than a minute. The network is partitioned, or some nodes reject the other nodes' blocks.
              runbook: docs/alerts.md#minichaintipsdisagree

  - name: ignores agreeing nodes that advance at different times, and a new node that is syncing
    interval: 5s
    input_series:
      - series: minichain_chain_settled_fingerprint{job="minichain",instance="node-1:8091",node="node-1"}
        values: 100x5 200x5 300x5 400x5 500x5 600x20
      - series: minichain_chain_settled_fingerprint{job="minichain",instance="node-2:8091",node="node-2"}
        values: 100x6 200x5 300x5 400x5 500x5 600x20
      - series: minichain_chain_settled_fingerprint{job="minichain",instance="node-3:8091",node="node-3"}
        values: 1+1x40
      - series: minichain_sync_active{job="minichain",instance="node-1:8091",node="node-1"}
        values: '0x50'
      - series: minichain_sync_active{job="minichain",instance="node-2:8091",node="node-2"}
        values: '0x50'
      - series: minichain_sync_active{job="minichain",instance="node-3:8091",node="node-3"}
        values: 1x50
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainTipsDisagree
        exp_alerts: []
      - eval_time: 2m30s
        alertname: MinichainTipsDisagree
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainTipsDisagree
        exp_alerts: []

  - name: reports a reorganisation of 4 or more blocks with either form of the bucket label
    interval: 5s
    input_series:
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x20 1x100
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-1:8091",node="node-1",le="3"}
        values: '0x120'
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="node-2:8091",node="node-2"}
        values: 7x20 8x100
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-2:8091",node="node-2",le="3.0"}
        values: 7x120
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="node-3:8091",node="node-3"}
        values: '0x120'
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-3:8091",node="node-3",le="3"}
        values: '0x120'
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainDeepReorg
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainDeepReorg
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 disconnected more than 3 blocks
              description: In the last 10 minutes, a reorganisation replaced more than 3 blocks of the node's chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: node-2 disconnected more than 3 blocks
              description: In the last 10 minutes, a reorganisation replaced more than 3 blocks of the node's chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg

  - name: reports a reorganisation of 4 blocks just after a Prometheus upgrade changes the bucket label
    interval: 5s
    input_series:
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="node-1:8091",node="node-1"}
        values: 7x20 8x40
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-1:8091",node="node-1",le="3"}
        values: 7x10
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-1:8091",node="node-1",le="3.0"}
        values: _x10 7x50
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainDeepReorg
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainDeepReorg
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 disconnected more than 3 blocks
              description: In the last 10 minutes, a reorganisation replaced more than 3 blocks of the node's chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg

  - name: ignores reorganisations of up to 3 blocks, and the restart of a node that had a deep one
    interval: 5s
    input_series:
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0+1x120
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-1:8091",node="node-1",le="3"}
        values: 0+1x120
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="node-2:8091",node="node-2"}
        values: 3x20 0x100
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="node-2:8091",node="node-2",le="3"}
        values: 2x20 0x100
    alert_rule_test:
      - eval_time: 3m
        alertname: MinichainDeepReorg
        exp_alerts: []
      - eval_time: 10m
        alertname: MinichainDeepReorg
        exp_alerts: []

  - name: reports a branch that is refused because of its depth
    interval: 5s
    input_series:
      - series: minichain_reorgs_refused_total{job="minichain",instance="node-1:8091",node="node-1",reason="max_reorg_depth"}
        values: 0x20 1x160
      - series: minichain_reorgs_refused_total{job="minichain",instance="node-1:8091",node="node-1",reason="checkpoint"}
        values: '0x180'
      - series: minichain_reorgs_refused_total{job="minichain",instance="node-2:8091",node="node-2",reason="max_reorg_depth"}
        values: 3x180
      - series: minichain_reorgs_refused_total{job="minichain",instance="node-2:8091",node="node-2",reason="checkpoint"}
        values: '0x180'
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainReorgRefused
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainReorgRefused
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 refused a branch from its peers
              description: A pinned block or max_reorg_depth forbids the branch. If the other nodes follow that branch, this node stays behind permanently.
              runbook: docs/alerts.md#minichainreorgrefused
      - eval_time: 15m
        alertname: MinichainReorgRefused
        exp_alerts: []

  - name: reports that a block signed by a witness was undone
    interval: 5s
    input_series:
      - series: minichain_witness_alarm{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x20 1x40
      - series: minichain_witness_alarm{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0x60
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainWitnessAlarm
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainWitnessAlarm
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The chain of node-1 lost a block that its witness had signed
              description: The witness key has stopped signing. Find out which chain is correct, then continue with a new key.
              runbook: docs/log/alerts.md#minichainwitnessalarm

  - name: reports a block that waits for votes, except on a syncing node
    interval: 5s
    input_series:
      - series: minichain_not_final_seconds{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0+5x60
      - series: minichain_sync_active{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x60
      - series: minichain_not_final_seconds{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0+5x60
      - series: minichain_sync_active{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1x60
    alert_rule_test:
      - eval_time: 2m
        alertname: MinichainNotFinal
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainNotFinal
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: Blocks of node-1 are not becoming final
              description: A block has waited more than 2 minutes for enough members to vote. Until they do, a reorganisation can still move its entries.
              runbook: docs/log/alerts.md#minichainnotfinal

  - name: reports a member that any node cannot reach for more than 5 minutes
    interval: 5s
    input_series:
      - series: minichain_member_missing{job="minichain",instance="node-1:8091",node="node-1",member="bolt"}
        values: 0x12 1x90
      - series: minichain_member_missing{job="minichain",instance="node-2:8091",node="node-2",member="bolt"}
        values: 0x12 1x90
      - series: minichain_member_missing{job="minichain",instance="node-2:8091",node="node-2",member="corp"}
        values: 0x12 1x40 0x50
    alert_rule_test:
      - eval_time: 5m
        alertname: MinichainMemberMissing
        exp_alerts: []
      - eval_time: 7m
        alertname: MinichainMemberMissing
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              member: bolt
            exp_annotations:
              summary: Member bolt cannot be reached
              description: A node has heard nothing from the member for more than 5 minutes. If more members go missing, blocks may stop becoming final.
              runbook: docs/log/alerts.md#minichainmembermissing

  - name: reports a proposer rule that stays off, but not one that comes back
    interval: 5s
    input_series:
      - series: minichain_proposer_rule_on{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1x12 0x240
      - series: minichain_proposer_rule_on{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0x132 1x12 0x108
    alert_rule_test:
      - eval_time: 15m
        alertname: MinichainProposerRuleOff
        exp_alerts: []
      - eval_time: 17m
        alertname: MinichainProposerRuleOff
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The proposer rule is off on node-1
              description: For 15 minutes, chain work has chosen the blocks that members vote for. Final blocks are safe, but any peer can delay or misdate entries.
              runbook: docs/log/alerts.md#minichainproposerruleoff

  - name: reports a split log on one node and a full disk on another
    interval: 5s
    input_series:
      - series: minichain_finality_obstacle{job="minichain",instance="node-1:8091",node="node-1",reason="contradiction"}
        values: 0x20 1x60
      - series: minichain_finality_obstacle{job="minichain",instance="node-2:8091",node="node-2",reason="disk"}
        values: 0x20 1x60
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainLogSplit
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainLogSplit
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
              reason: contradiction
            exp_annotations:
              summary: node-1 has seen two conflicting final blocks
              description: The node casts no votes and serves no proofs until the members have chosen one branch.
              runbook: docs/log/alerts.md#minichainlogsplit
      - eval_time: 3m
        alertname: MinichainFinalityObstacle
        exp_alerts: []
      - eval_time: 5m
        alertname: MinichainFinalityObstacle
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
              reason: disk
            exp_annotations:
              summary: 'Finality on node-2 is blocked: disk'
              description: For 2 minutes, this obstacle has prevented blocks from becoming final on the node, or prevented its member from voting.
              runbook: docs/log/alerts.md#minichainfinalityobstacle

  - name: reports a member that signed two conflicting votes
    interval: 5s
    input_series:
      - series: minichain_members_alarms{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x20 1x40
      - series: minichain_members_alarms{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0x60
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainMembersAlarm
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainMembersAlarm
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 has proof that a member broke the rules
              description: A member signed conflicting votes, or two final blocks conflict. The operators must decide whom to trust.
              runbook: docs/log/alerts.md#minichainmembersalarm

  - name: ignores a new node whose sync receives nothing for 90 s
    interval: 5s
    input_series:
      - series: minichain_sync_active{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1x40
      - series: minichain_sync_progress_ratio{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x18 0+0.01x22
      - series: minichain_chain_height{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x18 0+50x22
    alert_rule_test:
      - eval_time: 80s
        alertname: MinichainSyncStuck
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainSyncStuck
        exp_alerts: []

  - name: reports a sync that receives nothing for two minutes
    interval: 5s
    input_series:
      - series: minichain_sync_active{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x6 1x60
      - series: minichain_sync_progress_ratio{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1x6 0.3x60
      - series: minichain_chain_height{job="minichain",instance="node-1:8091",node="node-1"}
        values: 500x70
      - series: minichain_sync_active{job="minichain",instance="node-2:8091",node="node-2"}
        values: '0x70'
      - series: minichain_sync_progress_ratio{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1x70
      - series: minichain_chain_height{job="minichain",instance="node-2:8091",node="node-2"}
        values: 500x70
    alert_rule_test:
      - eval_time: 2m
        alertname: MinichainSyncStuck
        exp_alerts: []
      - eval_time: 5m
        alertname: MinichainSyncStuck
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The sync of node-1 is making no progress
              description: The node has requested headers or blocks for 2 minutes and received none.
              runbook: docs/alerts.md#minichainsyncstuck

  - name: ignores a long sync that makes progress, on the active chain or on a side branch
    interval: 5s
    input_series:
      - series: minichain_sync_active{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1x70
      - series: minichain_sync_progress_ratio{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0.1+0.001x70
      - series: minichain_chain_height{job="minichain",instance="node-1:8091",node="node-1"}
        values: 500x70
      - series: minichain_sync_active{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1x70
      - series: minichain_sync_progress_ratio{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0.5x70
      - series: minichain_chain_height{job="minichain",instance="node-2:8091",node="node-2"}
        values: 500+3x70
      - series: minichain_sync_active{job="minichain",instance="node-3:8091",node="node-3"}
        values: 1x20 0 1x20 0 1x27
      - series: minichain_sync_progress_ratio{job="minichain",instance="node-3:8091",node="node-3"}
        values: 0.5x70
      - series: minichain_chain_height{job="minichain",instance="node-3:8091",node="node-3"}
        values: 500x70
    alert_rule_test:
      - eval_time: 1m50s
        alertname: MinichainSyncStuck
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainSyncStuck
        exp_alerts: []
      - eval_time: 5m
        alertname: MinichainSyncStuck
        exp_alerts: []

  - name: reports repeated sync failures only while the chain does not grow
    interval: 5s
    input_series:
      - series: minichain_syncs_failed_total{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x6 1x4 2x8 3x16 4x20 5x20 6x100
      - series: minichain_chain_height{job="minichain",instance="node-1:8091",node="node-1"}
        values: 500x180
      - series: minichain_syncs_failed_total{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0x6 1x4 2x8 3x16 4x20 5x20 6x100
      - series: minichain_chain_height{job="minichain",instance="node-2:8091",node="node-2"}
        values: 500+1x180
      - series: minichain_syncs_failed_total{job="minichain",instance="node-3:8091",node="node-3"}
        values: 7x20 8x160
      - series: minichain_chain_height{job="minichain",instance="node-3:8091",node="node-3"}
        values: 500x180
    alert_rule_test:
      - eval_time: 2m
        alertname: MinichainSyncStuck
        exp_alerts: []
      - eval_time: 7m
        alertname: MinichainSyncStuck
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The sync of node-1 is making no progress
              description: The node has requested headers or blocks for 2 minutes and received none.
              runbook: docs/alerts.md#minichainsyncstuck

  - name: does not report old blocks while they become final one after another
    interval: 5s
    input_series:
      - series: minichain_not_final_seconds{job="minichain",instance="node-1:8091",node="node-1"}
        values: 600+1x60
      - series: minichain_final_height{job="minichain",instance="node-1:8091",node="node-1"}
        values: 10+1x60
    alert_rule_test:
      - eval_time: 4m
        alertname: MinichainNotFinal
        exp_alerts: []

  - name: reports a mempool at 75% of its entry limit or byte limit
    interval: 5s
    input_series:
      - series: minichain_mempool_transactions{job="minichain",instance="node-1:8091",node="node-1",kind="acknowledged"}
        values: 100x60
      - series: minichain_mempool_transactions{job="minichain",instance="node-1:8091",node="node-1",kind="gossiped"}
        values: 700x60
      - series: minichain_mempool_bytes{job="minichain",instance="node-1:8091",node="node-1"}
        values: 10000x60
      - series: minichain_mempool_max_transactions{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1000x60
      - series: minichain_mempool_max_bytes{job="minichain",instance="node-1:8091",node="node-1"}
        values: 100000x60
      - series: minichain_mempool_transactions{job="minichain",instance="node-2:8091",node="node-2",kind="acknowledged"}
        values: 10x60
      - series: minichain_mempool_transactions{job="minichain",instance="node-2:8091",node="node-2",kind="gossiped"}
        values: 10x60
      - series: minichain_mempool_bytes{job="minichain",instance="node-2:8091",node="node-2"}
        values: 90000x60
      - series: minichain_mempool_max_transactions{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1000x60
      - series: minichain_mempool_max_bytes{job="minichain",instance="node-2:8091",node="node-2"}
        values: 100000x60
      - series: minichain_mempool_transactions{job="minichain",instance="node-3:8091",node="node-3",kind="acknowledged"}
        values: 700x60
      - series: minichain_mempool_transactions{job="minichain",instance="node-3:8091",node="node-3",kind="gossiped"}
        values: 40x60
      - series: minichain_mempool_bytes{job="minichain",instance="node-3:8091",node="node-3"}
        values: 74000x60
      - series: minichain_mempool_max_transactions{job="minichain",instance="node-3:8091",node="node-3"}
        values: 1000x60
      - series: minichain_mempool_max_bytes{job="minichain",instance="node-3:8091",node="node-3"}
        values: 100000x60
    alert_rule_test:
      - eval_time: 1m
        alertname: MinichainMempoolNearFull
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainMempoolNearFull
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The mempool of node-1 is 80% full
              description: When the mempool or its room for payments is full, posts get 503. Entries or payments arrive faster than they are mined, no node mines, or the members lack a quorum.
              runbook: docs/alerts.md#minichainmempoolnearfull
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: The mempool of node-2 is 90% full
              description: When the mempool or its room for payments is full, posts get 503. Entries or payments arrive faster than they are mined, no node mines, or the members lack a quorum.
              runbook: docs/alerts.md#minichainmempoolnearfull

  - name: reports a room for payments at 75%, although the mempool is nearly empty
    interval: 5s
    input_series:
      - series: minichain_mempool_transactions{job="minichain",instance="node-1:8091",node="node-1",kind="gossiped"}
        values: 1600x60
      - series: minichain_mempool_max_transactions{job="minichain",instance="node-1:8091",node="node-1"}
        values: 50000x60
      - series: minichain_mempool_payments_weight{job="minichain",instance="node-1:8091",node="node-1"}
        values: 4800x60
      - series: minichain_mempool_payments_max_weight{job="minichain",instance="node-1:8091",node="node-1"}
        values: 6000x60
      - series: minichain_mempool_payments_weight{job="minichain",instance="node-2:8091",node="node-2"}
        values: 4400x60
      - series: minichain_mempool_payments_max_weight{job="minichain",instance="node-2:8091",node="node-2"}
        values: 6000x60
    alert_rule_test:
      - eval_time: 1m
        alertname: MinichainMempoolNearFull
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainMempoolNearFull
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The mempool of node-1 is 80% full
              description: When the mempool or its room for payments is full, posts get 503. Entries or payments arrive faster than they are mined, no node mines, or the members lack a quorum.
              runbook: docs/alerts.md#minichainmempoolnearfull

  - name: reports an old entry while blocks become final, but neither a short backlog nor a node without members
    interval: 5s
    input_series:
      - series: minichain_mempool_oldest_age_seconds{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0+5x40 0x20
      - series: minichain_final_height{job="minichain",instance="node-1:8091",node="node-1"}
        values: 1+1x61
      - series: minichain_mempool_oldest_age_seconds{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0+5x20 30x40
      - series: minichain_final_height{job="minichain",instance="node-2:8091",node="node-2"}
        values: 1+1x61
      - series: minichain_mempool_oldest_age_seconds{job="minichain",instance="node-3:8091",node="node-3"}
        values: 0+5x61
    alert_rule_test:
      - eval_time: 100s
        alertname: MinichainBacklogSlow
        exp_alerts: []
      - eval_time: 150s
        alertname: MinichainBacklogSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: The oldest entry of node-1 has waited 2m 30s for a block
              description: Entries arrive faster than they become final, or the log has stopped. A backlog exists only on this node's disk.
              runbook: docs/log/alerts.md#minichainbacklogslow
      - eval_time: 4m
        alertname: MinichainBacklogSlow
        exp_alerts: []

  - name: reports a post that is refused because the mempool is full, but not refused gossip
    interval: 5s
    input_series:
      - series: minichain_mempool_refused_total{job="minichain",instance="node-1:8091",node="node-1",reason="full"}
        values: 0x20 1x80
      - series: minichain_mempool_refused_total{job="minichain",instance="node-2:8091",node="node-2",reason="full"}
        values: '0x100'
      - series: minichain_mempool_refused_total{job="minichain",instance="node-2:8091",node="node-2",reason="full-for-gossip"}
        values: 0+2x100
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainMempoolFull
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainMempoolFull
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
              reason: full
            exp_annotations:
              summary: node-1 is refusing posted entries
              description: The node's mempool was full within the last 5 minutes, and posts were refused with status 503.
              runbook: docs/alerts.md#minichainmempoolfull
      - eval_time: 8m
        alertname: MinichainMempoolFull
        exp_alerts: []

  - name: reports a single failed commit
    interval: 5s
    input_series:
      - series: minichain_faults_total{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x20 1x100
      - series: minichain_faults_total{job="minichain",instance="node-2:8091",node="node-2"}
        values: 4x120
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainDiskErrors
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainDiskErrors
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 could not store blocks or entries
              description: The disk is full or failing, or the database is corrupt. See the node's log for the error.
              runbook: docs/alerts.md#minichaindiskerrors
      - eval_time: 9m
        alertname: MinichainDiskErrors
        exp_alerts: []

  - name: reports stalls of 1 s in every 2.5 s, but not one stall of 4 s or occasional stalls of 0.2 s
    interval: 5s
    input_series:
      - series: minichain_event_loop_stalled_seconds_total{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x6 0+2x40
      - series: minichain_event_loop_stalled_seconds_total{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0x6 4x40
      - series: minichain_event_loop_stalled_seconds_total{job="minichain",instance="node-3:8091",node="node-3"}
        values: 0+0.2x46
    alert_rule_test:
      - eval_time: 60s
        alertname: MinichainEventLoopLag
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainEventLoopLag
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 is too busy to respond in time
              description: The node spent 40% of the last minute in event-loop stalls longer than 0.1 s, during which it could not respond. Stalls of several seconds make heartbeats fail.
              runbook: docs/alerts.md#minichaineventlooplag

  - name: reports a counter from three quarters of its range until it restarts
    interval: 1m
    input_series:
      - series: minichain_counter_used_ratio{job="minichain",instance="node1:8091",node="node-1",counter="rounds"}
        values: 0.75x10 0x5
      - series: minichain_counter_used_ratio{job="minichain",instance="node1:8091",node="node-1",counter="heights"}
        values: 0.74x15
    alert_rule_test:
      - eval_time: 6m
        alertname: MinichainCounterRunningOut
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node1:8091
              node: node-1
              counter: rounds
            exp_annotations:
              summary: node-1 has used 75% of its rounds
              description: This counter grows with the chain, and the chain stops when the counter reaches its limit.
              runbook: docs/alerts.md#minichaincounterrunningout
      - eval_time: 12m
        alertname: MinichainCounterRunningOut
        exp_alerts: []

  - name: reports frequent rule violations, but not occasional ones
    interval: 5s
    input_series:
      - series: minichain_peer_misbehaviour_total{job="minichain",instance="node-1:8091",node="node-1",code="bad-diffbits"}
        values: 0x20 0+1x80
      - series: minichain_peer_misbehaviour_total{job="minichain",instance="node-1:8091",node="node-1",code="high-hash"}
        values: '0x100'
      - series: minichain_peer_misbehaviour_total{job="minichain",instance="node-2:8091",node="node-2",code="high-hash"}
        values: 0x40 10x3 15x57
      - series: minichain_peer_misbehaviour_total{job="minichain",instance="node-2:8091",node="node-2",code="bad-diffbits"}
        values: '0x100'
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainMisbehaviour
        exp_alerts: []
      - eval_time: 4m
        alertname: MinichainMisbehaviour
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: Peers of node-1 are breaking the rules
              description: Peers committed more than 20 violations within 5 minutes. A peer is attacking, or its version or settings do not match this network.
              runbook: docs/alerts.md#minichainmisbehaviour

  - name: reports three bans within ten minutes, but not two
    interval: 5s
    input_series:
      - series: minichain_peer_bans_total{job="minichain",instance="node-1:8091",node="node-1"}
        values: 0x20 1x10 2x10 3x80
      - series: minichain_peer_bans_total{job="minichain",instance="node-2:8091",node="node-2"}
        values: 0x20 1x10 2x90
    alert_rule_test:
      - eval_time: 3m
        alertname: MinichainPeersBanned
        exp_alerts: []
      - eval_time: 5m
        alertname: MinichainPeersBanned
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: node-1 is banning peers repeatedly
              description: The node issued 3 or more bans within 10 minutes. Peers are attacking, or this node's rules differ from theirs.
              runbook: docs/alerts.md#minichainpeersbanned

  - name: reports a block from the future, but not a block that breaks another rule
    interval: 5s
    input_series:
      - series: minichain_blocks_rejected_total{job="minichain",instance="node-1:8091",node="node-1",code="time-too-new"}
        values: 0x20 1x140
      - series: minichain_blocks_rejected_total{job="minichain",instance="node-2:8091",node="node-2",code="time-too-new"}
        values: '0x160'
      - series: minichain_blocks_rejected_total{job="minichain",instance="node-2:8091",node="node-2",code="time-too-old"}
        values: 0+1x160
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainClockOff
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainClockOff
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-1:8091
              node: node-1
              code: time-too-new
            exp_annotations:
              summary: The clock of node-1 is slow, or a miner's clock is fast
              description: The node rejected a block whose timestamp is more than 2 hours ahead of its clock.
              runbook: docs/alerts.md#minichainclockoff

  - name: reports that there are no targets for a minute, but not for a moment
    interval: 5s
    input_series:
      - series: up{job="minichain",instance="node-1:8091"}
        values: 1x10 stale _x2 1x20 stale
    alert_rule_test:
      - eval_time: 2m
        alertname: MinichainNoNodes
        exp_alerts: []
      - eval_time: 5m
        alertname: MinichainNoNodes
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: Prometheus has no nodes to scrape
              description: The job minichain has no targets. The nodes may be running, but they are not monitored.
              runbook: docs/alerts.md#minichainnonodes

  - name: reports single events that precede the first scrape, on a new node and on a restarted node
    interval: 5s
    input_series:
      - series: process_start_time_seconds{job="minichain",instance="new:8091",node="new"}
        values: _x20 100x200
      - series: process_start_time_seconds{job="minichain",instance="again:8091",node="again"}
        values: -9000x20 100x200
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="new:8091",node="new"}
        values: _x20 1x200
      - series: minichain_reorgs_refused_total{job="minichain",instance="new:8091",node="new",reason="checkpoint"}
        values: _x20 1x200
      - series: minichain_mempool_refused_total{job="minichain",instance="new:8091",node="new",reason="full"}
        values: _x20 1x200
      - series: minichain_faults_total{job="minichain",instance="new:8091",node="new"}
        values: _x20 1x200
      - series: minichain_blocks_rejected_total{job="minichain",instance="new:8091",node="new",code="time-too-new"}
        values: _x20 1x200
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="new:8091",node="new",le="3"}
        values: _x20 0x200
      - series: minichain_reorg_depth_blocks_count{job="minichain",instance="again:8091",node="again"}
        values: 1x20 1x200
      - series: minichain_reorgs_refused_total{job="minichain",instance="again:8091",node="again",reason="checkpoint"}
        values: 1x20 1x200
      - series: minichain_mempool_refused_total{job="minichain",instance="again:8091",node="again",reason="full"}
        values: 1x20 1x200
      - series: minichain_faults_total{job="minichain",instance="again:8091",node="again"}
        values: 1x20 1x200
      - series: minichain_blocks_rejected_total{job="minichain",instance="again:8091",node="again",code="time-too-new"}
        values: 1x20 1x200
      - series: minichain_reorg_depth_blocks_bucket{job="minichain",instance="again:8091",node="again",le="3"}
        values: 0x20 0x200
    alert_rule_test:
      - eval_time: 90s
        alertname: MinichainDeepReorg
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainDeepReorg
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: again:8091
              node: again
            exp_annotations:
              summary: again disconnected more than 3 blocks
              description: In the last 10 minutes, a reorganisation replaced more than 3 blocks of the node's chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg
          - exp_labels:
              severity: warning
              job: minichain
              instance: new:8091
              node: new
            exp_annotations:
              summary: new disconnected more than 3 blocks
              description: In the last 10 minutes, a reorganisation replaced more than 3 blocks of the node's chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg
      - eval_time: 13m
        alertname: MinichainDeepReorg
        exp_alerts: []
      - eval_time: 90s
        alertname: MinichainReorgRefused
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainReorgRefused
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: again:8091
              node: again
            exp_annotations:
              summary: again refused a branch from its peers
              description: A pinned block or max_reorg_depth forbids the branch. If the other nodes follow that branch, this node stays behind permanently.
              runbook: docs/alerts.md#minichainreorgrefused
          - exp_labels:
              severity: critical
              job: minichain
              instance: new:8091
              node: new
            exp_annotations:
              summary: new refused a branch from its peers
              description: A pinned block or max_reorg_depth forbids the branch. If the other nodes follow that branch, this node stays behind permanently.
              runbook: docs/alerts.md#minichainreorgrefused
      - eval_time: 13m
        alertname: MinichainReorgRefused
        exp_alerts: []
      - eval_time: 90s
        alertname: MinichainMempoolFull
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainMempoolFull
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: again:8091
              node: again
              reason: full
            exp_annotations:
              summary: again is refusing posted entries
              description: The node's mempool was full within the last 5 minutes, and posts were refused with status 503.
              runbook: docs/alerts.md#minichainmempoolfull
          - exp_labels:
              severity: critical
              job: minichain
              instance: new:8091
              node: new
              reason: full
            exp_annotations:
              summary: new is refusing posted entries
              description: The node's mempool was full within the last 5 minutes, and posts were refused with status 503.
              runbook: docs/alerts.md#minichainmempoolfull
      - eval_time: 13m
        alertname: MinichainMempoolFull
        exp_alerts: []
      - eval_time: 90s
        alertname: MinichainDiskErrors
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainDiskErrors
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: again:8091
              node: again
            exp_annotations:
              summary: again could not store blocks or entries
              description: The disk is full or failing, or the database is corrupt. See the node's log for the error.
              runbook: docs/alerts.md#minichaindiskerrors
          - exp_labels:
              severity: critical
              job: minichain
              instance: new:8091
              node: new
            exp_annotations:
              summary: new could not store blocks or entries
              description: The disk is full or failing, or the database is corrupt. See the node's log for the error.
              runbook: docs/alerts.md#minichaindiskerrors
      - eval_time: 13m
        alertname: MinichainDiskErrors
        exp_alerts: []
      - eval_time: 90s
        alertname: MinichainClockOff
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainClockOff
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: again:8091
              node: again
              code: time-too-new
            exp_annotations:
              summary: The clock of again is slow, or a miner's clock is fast
              description: The node rejected a block whose timestamp is more than 2 hours ahead of its clock.
              runbook: docs/alerts.md#minichainclockoff
          - exp_labels:
              severity: warning
              job: minichain
              instance: new:8091
              node: new
              code: time-too-new
            exp_annotations:
              summary: The clock of new is slow, or a miner's clock is fast
              description: The node rejected a block whose timestamp is more than 2 hours ahead of its clock.
              runbook: docs/alerts.md#minichainclockoff
      - eval_time: 13m
        alertname: MinichainClockOff
        exp_alerts: []

  - name: reports a nearly full disk, but not a small empty one or a large one with space left
    interval: 1m
    input_series:
      - series: minichain_disk_free_bytes{job="minichain",instance="node1:8091",node="node-1"}
        values: 500000000x10
      - series: minichain_disk_size_bytes{job="minichain",instance="node1:8091",node="node-1"}
        values: 10000000000x10
      - series: minichain_disk_free_bytes{job="minichain",instance="node2:8091",node="node-2"}
        values: 900000000x10
      - series: minichain_disk_size_bytes{job="minichain",instance="node2:8091",node="node-2"}
        values: 1000000000x10
      - series: minichain_disk_free_bytes{job="minichain",instance="node3:8091",node="node-3"}
        values: 100000000000x10
      - series: minichain_disk_size_bytes{job="minichain",instance="node3:8091",node="node-3"}
        values: 2000000000000x10
    alert_rule_test:
      - eval_time: 4m
        alertname: MinichainDiskSpaceLow
        exp_alerts: []
      - eval_time: 6m
        alertname: MinichainDiskSpaceLow
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node1:8091
              node: node-1
            exp_annotations:
              summary: The disk of node-1 has only 5% free
              description: When the disk is full, the node refuses posts and its member cannot vote. Enlarge the volume.
              runbook: docs/alerts.md#minichaindiskspacelow

  - name: reports a disk that will be full within a week despite a brief sync, but not during a download
    interval: 1m
    input_series:
      - series: minichain_disk_full_in_seconds{job="minichain",instance="node1:8091",node="node-1"}
        values: 302400x70
      - series: minichain_sync_active{job="minichain",instance="node1:8091",node="node-1"}
        values: 0x30 1 0x40
      - series: minichain_disk_full_in_seconds{job="minichain",instance="node2:8091",node="node-2"}
        values: 864000x70
      - series: minichain_disk_full_in_seconds{job="minichain",instance="node3:8091",node="node-3"}
        values: 3600x70
      - series: minichain_sync_active{job="minichain",instance="node3:8091",node="node-3"}
        values: 1x70
    alert_rule_test:
      - eval_time: 59m
        alertname: MinichainDiskFillingUp
        exp_alerts: []
      - eval_time: 61m
        alertname: MinichainDiskFillingUp
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node1:8091
              node: node-1
            exp_annotations:
              summary: The disk of node-1 will be full in 3.5 days
              description: All nodes store the same blocks, so disks of the same size fill up together. Enlarge the volumes.
              runbook: docs/alerts.md#minichaindiskfillingup

  - name: reports the disk of the private records separately
    interval: 1m
    input_series:
      - series: minichain_disk_free_bytes{job="minichain",instance="node1:8091",node="node-1"}
        values: 900x70
      - series: minichain_disk_free_bytes{job="minichain",instance="node1:8091",node="node-1",volume="private"}
        values: 50x70
      - series: minichain_disk_size_bytes{job="minichain",instance="node1:8091",node="node-1"}
        values: 1000x70
      - series: minichain_disk_size_bytes{job="minichain",instance="node1:8091",node="node-1",volume="private"}
        values: 1000x70
      - series: minichain_disk_full_in_seconds{job="minichain",instance="node1:8091",node="node-1"}
        values: 864000x70
      - series: minichain_disk_full_in_seconds{job="minichain",instance="node1:8091",node="node-1",volume="private"}
        values: 302400x70
    alert_rule_test:
      - eval_time: 61m
        alertname: MinichainDiskSpaceLow
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node1:8091
              node: node-1
              volume: private
            exp_annotations:
              summary: The private disk of node-1 has only 5% free
              description: When the disk is full, the node refuses private records. Enlarge the volume.
              runbook: docs/alerts.md#minichaindiskspacelow
      - eval_time: 61m
        alertname: MinichainDiskFillingUp
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node1:8091
              node: node-1
              volume: private
            exp_annotations:
              summary: The private disk of node-1 will be full in 3.5 days
              description: All private records of this node are on it. Enlarge the volume.
              runbook: docs/alerts.md#minichaindiskfillingup

  - name: reports memory that stays near the limit, but not a short peak
    interval: 1m
    input_series:
      - series: minichain_memory_used_bytes{job="minichain",instance="node1:8091",node="node-1"}
        values: 900x10
      - series: minichain_memory_limit_bytes{job="minichain",instance="node1:8091",node="node-1"}
        values: 1000x10
      - series: minichain_memory_used_bytes{job="minichain",instance="node2:8091",node="node-2"}
        values: 300x3 950x2 300x5
      - series: minichain_memory_limit_bytes{job="minichain",instance="node2:8091",node="node-2"}
        values: 1000x10
    alert_rule_test:
      - eval_time: 4m
        alertname: MinichainMemoryNearLimit
        exp_alerts: []
      - eval_time: 6m
        alertname: MinichainMemoryNearLimit
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node1:8091
              node: node-1
            exp_annotations:
              summary: node-1 uses 90% of its memory limit
              description: The kernel kills the node when it reaches the limit. The page cache is not counted.
              runbook: docs/alerts.md#minichainmemorynearlimit

  - name: reports a stopped log and a member that does not vote, even if the reason changes
    interval: 1m
    input_series:
      - series: minichain_log_state{job="minichain",instance="node-1:8091",node="node-1",state="no-quorum"}
        values: 1 1 0x8
      - series: minichain_log_state{job="minichain",instance="node-1:8091",node="node-1",state="stalled"}
        values: 0 0 1x8
      - series: minichain_member_state{job="minichain",instance="node-1:8091",node="node-1",member="bolt",state="cannot-vote"}
        values: 1 1 0x8
      - series: minichain_member_state{job="minichain",instance="node-1:8091",node="node-1",member="bolt",state="behind"}
        values: 0 0 1x8
      - series: minichain_member_state{job="minichain",instance="node-1:8091",node="node-1",member="corp",state="voting"}
        values: 1x10
    alert_rule_test:
      - eval_time: 1m
        alertname: MinichainLogStopped
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainLogStopped
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node-1:8091
              node: node-1
            exp_annotations:
              summary: Entries cannot become final on node-1
              description: For 2 minutes, the node has lacked a quorum of voting members, or entries have waited while nothing became final.
              runbook: docs/log/alerts.md#minichainlogstopped
      - eval_time: 4m
        alertname: MinichainMemberNotVoting
        exp_alerts: []
      - eval_time: 6m
        alertname: MinichainMemberNotVoting
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              member: bolt
            exp_annotations:
              summary: Member bolt is reachable but does not vote
              description: For 5 minutes, the member has responded but could not vote. The log can survive one failure fewer.
              runbook: docs/log/alerts.md#minichainmembernotvoting

  - name: reports a lasting health warning, but not a brief one
    interval: 1m
    input_series:
      - series: minichain_health_warnings{job="minichain",instance="node1:8091",node="node-1"}
        values: 1 1 2x4 0
      - series: minichain_health_warnings{job="minichain",instance="node2:8091",node="node-2"}
        values: 0x3 1x2 0
    alert_rule_test:
      - eval_time: 4m
        alertname: MinichainHealthWarning
        exp_alerts: []
      - eval_time: 6m
        alertname: MinichainHealthWarning
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node1:8091
              node: node-1
            exp_annotations:
              summary: node-1 needs attention
              description: For 5 minutes, the node has had a warning, such as an expiring certificate or a broken token file. `minichain status` shows it.
              runbook: docs/alerts.md#minichainhealthwarning
      - eval_time: 7m
        alertname: MinichainHealthWarning
        exp_alerts: []

  - name: reports a folder of private records that stays unusable
    interval: 1m
    input_series:
      - series: minichain_private_dir_unusable{job="minichain",instance="node1:8091",node="node-1"}
        values: 0 1 1 1 0
      - series: minichain_private_dir_unusable{job="minichain",instance="node2:8091",node="node-2"}
        values: 0x4
    alert_rule_test:
      - eval_time: 1m
        alertname: MinichainPrivateDirUnusable
        exp_alerts: []
      - eval_time: 3m
        alertname: MinichainPrivateDirUnusable
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node1:8091
              node: node-1
            exp_annotations:
              summary: node-1 refuses private records
              description: The folder node.private_dir is missing, was replaced or refuses writes, and senders may drop their records. `minichain status` gives the cause.
              runbook: docs/log/alerts.md#minichainprivatedirunusable
      - eval_time: 4m
        alertname: MinichainPrivateDirUnusable
        exp_alerts: []

  - name: reports one refused batch of either kind for 10 minutes, even before the first scrape
    interval: 1m
    input_series:
      - series: minichain_batches_refused_total{job="minichain",instance="node1:8091",node="node-1",kind="temporary"}
        values: 0 0 1x12
      - series: minichain_batches_refused_total{job="minichain",instance="node1:8091",node="node-1",kind="permanent"}
        values: 0x14
      - series: minichain_batches_refused_total{job="minichain",instance="node2:8091",node="node-2",kind="permanent"}
        values: 1x14
      - series: process_start_time_seconds{job="minichain",instance="node1:8091",node="node-1"}
        values: -3600x14
      - series: process_start_time_seconds{job="minichain",instance="node2:8091",node="node-2"}
        values: 0x14
    alert_rule_test:
      - eval_time: 1m
        alertname: MinichainBatchesRefused
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node2:8091
              node: node-2
              kind: permanent
            exp_annotations:
              summary: node-2 refused a batch of records (permanent)
              description: The node refused a batch within the last 10 minutes, and the sender may have dropped its records. The node's log names the sender and the reason.
              runbook: docs/log/alerts.md#minichainbatchesrefused
      - eval_time: 3m
        alertname: MinichainBatchesRefused
        exp_alerts:
          - exp_labels:
              severity: warning
              job: minichain
              instance: node1:8091
              node: node-1
              kind: temporary
            exp_annotations:
              summary: node-1 refused a batch of records (temporary)
              description: The node refused a batch within the last 10 minutes, and the sender may have dropped its records. The node's log names the sender and the reason.
              runbook: docs/log/alerts.md#minichainbatchesrefused
          - exp_labels:
              severity: warning
              job: minichain
              instance: node2:8091
              node: node-2
              kind: permanent
            exp_annotations:
              summary: node-2 refused a batch of records (permanent)
              description: The node refused a batch within the last 10 minutes, and the sender may have dropped its records. The node's log names the sender and the reason.
              runbook: docs/log/alerts.md#minichainbatchesrefused
      - eval_time: 13m
        alertname: MinichainBatchesRefused
        exp_alerts: []
