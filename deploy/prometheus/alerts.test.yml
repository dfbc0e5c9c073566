# promtool test rules alerts.test.yml: for each alert a case in which it fires and one in which it does not.
# Values, one every 5 s: 1x6 is 1 and six more 1s, 1+2x6 is 1, 3, 5 and so on. src/**/*.metrics.ts defines the metrics.
rule_files:
  - alerts.yml
evaluation_interval: 5s
tests:
  - name: a node that does not answer for 30 s is down, a missed scrape is not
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
              summary: node1:8091 does not answer
              description: Prometheus has had no metrics from this node for 30 s. It is down, hangs, or is unreachable.
              runbook: docs/alerts.md#minichainnodedown
      - eval_time: 2m
        alertname: MinichainNodeDown
        exp_alerts:
          - exp_labels:
              severity: critical
              job: minichain
              instance: node1:8091
            exp_annotations:
              summary: node1:8091 does not answer
              description: Prometheus has had no metrics from this node for 30 s. It is down, hangs, or is unreachable.
              runbook: docs/alerts.md#minichainnodedown

  - name: three restarts are a loop, two are an upgrade and its correction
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
              description: It was started 3 times within 15 minutes. The last lines of its log say why it ended.
              runbook: docs/alerts.md#minichainrestartloop
      - eval_time: 5m
        alertname: MinichainRestartLoop
        exp_alerts: []

  - name: three restarts of a pod that has another address each time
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
              description: It was started 3 times within 15 minutes. The last lines of its log say why it ended.
              runbook: docs/alerts.md#minichainrestartloop

  - name: no session in either direction for a minute, and a node that has never known another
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
              description: It receives no blocks and cannot announce its own. Blocks that it mines now will be disconnected later.
              runbook: docs/alerts.md#minichainnopeers

  - name: one tip stands still while the others move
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
              summary: The tip of node-3 does not change while others do
              description: Its tip has not changed for 2 minutes, and the chain of another node has more work. It is cut off, or refuses the blocks of the others.
              runbook: docs/alerts.md#minichaintipstale

  - name: 'no tip moves, there is nothing to mine; then one block is mined, and reaches one node a scrape later'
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

  - name: a block every 5 minutes, which one node does not take until it is mended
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
              summary: The tip of node-2 does not change while others do
              description: Its tip has not changed for 2 minutes, and the chain of another node has more work. It is cut off, or refuses the blocks of the others.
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
              summary: The tip of node-2 does not change while others do
              description: Its tip has not changed for 2 minutes, and the chain of another node has more work. It is cut off, or refuses the blocks of the others.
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
              summary: The tip of node-2 does not change while others do
              description: Its tip has not changed for 2 minutes, and the chain of another node has more work. It is cut off, or refuses the blocks of the others.
              runbook: docs/alerts.md#minichaintipstale
      - eval_time: 13m40s
        alertname: MinichainTipStale
        exp_alerts: []

  - name: two parts of a network mine on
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
              description: For more than a minute the nodes have had no common tip. The network is cut, or some nodes refuse the blocks of others.
              runbook: docs/alerts.md#minichaintipsdisagree

  - name: nodes that agree move on one after the other, and a newcomer fetches what they have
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

  - name: a reorganisation of 4 blocks or more, whichever way Prometheus writes the bucket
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
              description: Within 10 minutes a reorganisation replaced more than 3 blocks of its chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: node-2 disconnected more than 3 blocks
              description: Within 10 minutes a reorganisation replaced more than 3 blocks of its chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg

  - name: a reorganisation of 4 blocks just after an upgrade of Prometheus, which then writes the bucket the other way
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
              description: Within 10 minutes a reorganisation replaced more than 3 blocks of its chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg

  - name: many reorganisations of 3 blocks at most, and a restart of the node that has seen a deep one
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

  - name: a branch is refused for its depth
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
              summary: node-1 refused a branch of its peers
              description: A checkpoint or max_reorg_depth forbids the branch. If the others follow it, this node stays behind permanently.
              runbook: docs/alerts.md#minichainreorgrefused
      - eval_time: 15m
        alertname: MinichainReorgRefused
        exp_alerts: []

  - name: a block that a witness signed is undone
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
              summary: The chain of node-1 lost a block that its member had signed
              description: The key of this member signs nothing more. Find out which chain is right, then go on with a new key.
              runbook: docs/alerts.md#minichainwitnessalarm

  - name: a block that waits for votes, and a newcomer that fetches old blocks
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
              summary: Blocks of node-1 do not become final
              description: A block has waited for more than 2 minutes for the votes of enough members. Until they vote, its entries can still move.
              runbook: docs/alerts.md#minichainnotfinal

  - name: a member that is away for more than 5 minutes, whoever misses it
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
              description: Another member has had no answer from its node for more than 5 minutes. If more go missing, no block becomes final.
              runbook: docs/alerts.md#minichainmembermissing

  - name: a split log on one node, and a full disk on another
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
              summary: node-1 knows two final blocks that contradict each other
              description: The node casts no votes and serves no proofs until the members have chosen one branch.
              runbook: docs/alerts.md#minichainlogsplit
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
              summary: 'Finality on node-2 is held up: disk'
              description: For 2 minutes, this has kept blocks from becoming final on the node, or its member from voting.
              runbook: docs/alerts.md#minichainfinalityobstacle

  - name: a member that signed two votes which contradict each other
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
              description: A member signed votes that contradict each other, or two final blocks do. People have to decide whom to trust.
              runbook: docs/alerts.md#minichainmembersalarm

  - name: a new node whose sync gets nothing for a minute and a half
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

  - name: a sync that gets nothing for two minutes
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
              summary: The sync of node-1 makes no progress
              description: It has requested headers or blocks for 2 minutes and received none.
              runbook: docs/alerts.md#minichainsyncstuck

  - name: a long sync that gets on, at its tip or on a branch that is not yet the active one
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

  - name: syncs that fail one after the other while the chain does not grow, grows, or is at rest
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
              summary: The sync of node-1 makes no progress
              description: It has requested headers or blocks for 2 minutes and received none.
              runbook: docs/alerts.md#minichainsyncstuck

  - name: three quarters of the entries or of the bytes that fit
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
              description: Above 80% the node accepts no entries from peers; when the mempool is full, posts get 503. Blocks are mined too slowly, or not at all.
              runbook: docs/alerts.md#minichainmempoolnearfull
          - exp_labels:
              severity: warning
              job: minichain
              instance: node-2:8091
              node: node-2
            exp_annotations:
              summary: The mempool of node-2 is 90% full
              description: Above 80% the node accepts no entries from peers; when the mempool is full, posts get 503. Blocks are mined too slowly, or not at all.
              runbook: docs/alerts.md#minichainmempoolnearfull

  - name: an entry finds no room, another has come before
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
              summary: node-1 refuses posted entries
              description: Within the last 5 minutes its mempool was full, and posts were answered 503.
              runbook: docs/alerts.md#minichainmempoolfull
      - eval_time: 8m
        alertname: MinichainMempoolFull
        exp_alerts: []

  - name: one commit fails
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
              description: The disk is full or failing, or the database is damaged. The log has the error.
              runbook: docs/alerts.md#minichaindiskerrors
      - eval_time: 9m
        alertname: MinichainDiskErrors
        exp_alerts: []

  - name: the event loop is blocked for 1 s of every 2.5, once for 4 s, or for 0.2 s now and then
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
              summary: node-1 is too busy to answer in time
              description: It spent 40% of the last minute in single pieces of work of more than 0.1 s, and answered nobody meanwhile. If they last for seconds, heartbeats fail.
              runbook: docs/alerts.md#minichaineventlooplag

  - name: rules broken by the dozen, or now and then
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
              summary: Peers of node-1 break the rules
              description: More than 20 violations within 5 minutes. A peer attacks, or runs a version or settings that do not fit this network.
              runbook: docs/alerts.md#minichainmisbehaviour

  - name: three bans within ten minutes, or two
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
              summary: node-1 bans one peer after another
              description: 3 or more bans within 10 minutes. Peers attack, or this node's rules differ from those of the others.
              runbook: docs/alerts.md#minichainpeersbanned

  - name: a block from the future, and one that breaks another rule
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
              description: It refused a block whose time is more than 2 hours ahead of its clock.
              runbook: docs/alerts.md#minichainclockoff

  - name: no node is scraped any more, for a minute or for a moment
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
              summary: Prometheus knows no node
              description: The job minichain has no targets. Its nodes may work, but nothing watches them.
              runbook: docs/alerts.md#minichainnonodes

  - name: single events before the first scrape of a process, on a new node and after a restart that had one before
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
              description: Within 10 minutes a reorganisation replaced more than 3 blocks of its chain. Their entries may be pending again.
              runbook: docs/alerts.md#minichaindeepreorg
          - exp_labels:
              severity: warning
              job: minichain
              instance: new:8091
              node: new
            exp_annotations:
              summary: new disconnected more than 3 blocks
              description: Within 10 minutes a reorganisation replaced more than 3 blocks of its chain. Their entries may be pending again.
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
              summary: again refused a branch of its peers
              description: A checkpoint or max_reorg_depth forbids the branch. If the others follow it, this node stays behind permanently.
              runbook: docs/alerts.md#minichainreorgrefused
          - exp_labels:
              severity: critical
              job: minichain
              instance: new:8091
              node: new
            exp_annotations:
              summary: new refused a branch of its peers
              description: A checkpoint or max_reorg_depth forbids the branch. If the others follow it, this node stays behind permanently.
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
              summary: again refuses posted entries
              description: Within the last 5 minutes its mempool was full, and posts were answered 503.
              runbook: docs/alerts.md#minichainmempoolfull
          - exp_labels:
              severity: critical
              job: minichain
              instance: new:8091
              node: new
              reason: full
            exp_annotations:
              summary: new refuses posted entries
              description: Within the last 5 minutes its mempool was full, and posts were answered 503.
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
              description: The disk is full or failing, or the database is damaged. The log has the error.
              runbook: docs/alerts.md#minichaindiskerrors
          - exp_labels:
              severity: critical
              job: minichain
              instance: new:8091
              node: new
            exp_annotations:
              summary: new could not store blocks or entries
              description: The disk is full or failing, or the database is damaged. The log has the error.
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
              description: It refused a block whose time is more than 2 hours ahead of its clock.
              runbook: docs/alerts.md#minichainclockoff
          - exp_labels:
              severity: warning
              job: minichain
              instance: new:8091
              node: new
              code: time-too-new
            exp_annotations:
              summary: The clock of new is slow, or a miner's clock is fast
              description: It refused a block whose time is more than 2 hours ahead of its clock.
              runbook: docs/alerts.md#minichainclockoff
      - eval_time: 13m
        alertname: MinichainClockOff
        exp_alerts: []
