# docs/alerts.md explains each alert and what to do. alerts.test.yml shows when each fires and when it does not.
# The alerts treat one job as one network: they compare a node with the others of its job.
#
# increase() sees only what changes between two scrapes. An event just after a start stands in the first sample, and a counter
# that was 1 before a restart and is 1 again does not change. So alerts of single events also look at all that a process has
# counted while it is younger than their range.
groups:
  - name: minichain
    # The same as the scrape interval: a slower evaluation could hit the same unlucky moment every time.
    interval: 5s
    rules:
      - alert: MinichainNodeDown
        expr: up{job="minichain"} == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: Prometheus has had no metrics from this node for 30 s. It is down, hangs, or is unreachable.
          runbook: docs/alerts.md#minichainnodedown

      # A target that is not known any more has no `up` that could be 0.
      - alert: MinichainNoNodes
        expr: (count(up{job="minichain"}) or vector(0)) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Prometheus knows no node
          description: The job minichain has no targets. Its nodes may work, but nothing watches them.
          runbook: docs/alerts.md#minichainnonodes

      # Where each start has another address, as that of a new pod, each start is a series of its own: the second line joins them.
      - alert: MinichainRestartLoop
        expr: |
          changes(process_start_time_seconds{job="minichain"}[15m]) > 2
          or on (job, node) changes(max by (job, node) (process_start_time_seconds{job="minichain"})[15m:5s]) > 2
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} restarts repeatedly'
          description: It was started {{ $value }} times within 15 minutes. The last lines of its log say why it ended.
          runbook: docs/alerts.md#minichainrestartloop

      - alert: MinichainNoPeers
        # A node that knows no other address is alone on purpose.
        expr: sum without (direction) (minichain_peers_connected) < 1 and minichain_peers_known > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} has no peers'
          description: It receives no blocks and cannot announce its own. Blocks that it mines now will be disconnected later.
          runbook: docs/alerts.md#minichainnopeers

      # More work shows that others make progress. Changes of their tips do not, because blocks may be rare.
      - alert: MinichainTipStale
        expr: |
          changes(minichain_chain_tip_fingerprint[1m]) == 0
          and (max by (job) (minichain_chain_work) - on (job) group_right () minichain_chain_work) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The tip of {{ $labels.node }} does not change while others do
          description: Its tip has not changed for 2 minutes, and the chain of another node has more work. It is cut off, or refuses the blocks of the others.
          runbook: docs/alerts.md#minichaintipstale

      # Compares the blocks that were the tips a moment ago: if blocks come every second, two nodes that agree rarely show
      # the same tip in one scrape. Nodes that fetch old blocks are left out.
      - alert: MinichainTipsDisagree
        expr: |
          count by (job) (
            count_values by (job) ("settled",
              minichain_chain_settled_fingerprint
              unless on (job, instance) min_over_time(minichain_sync_active[30s]) == 1
            )
          ) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The nodes are on different chains
          description: For more than a minute the nodes have had no common tip. The network is cut, or some nodes refuse the blocks of others.
          runbook: docs/alerts.md#minichaintipsdisagree

      # Prometheus 3 normalises the bucket's label to 3.0. For minutes after an upgrade to it both labels exist.
      - alert: MinichainDeepReorg
        expr: |
          increase((
            minichain_reorg_depth_blocks_count
            - max without (le) (minichain_reorg_depth_blocks_bucket{le=~"3([.]0)?"})
          )[10m:5s]) > 0
          or (
            minichain_reorg_depth_blocks_count
            - max without (le) (minichain_reorg_depth_blocks_bucket{le=~"3([.]0)?"})
          ) > 0 and time() - process_start_time_seconds{job="minichain"} < 600
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} disconnected more than 3 blocks'
          description: Within 10 minutes a reorganisation replaced more than 3 blocks of its chain. Their entries may be pending again.
          runbook: docs/alerts.md#minichaindeepreorg

      - alert: MinichainReorgRefused
        expr: |
          sum without (reason) (increase(minichain_reorgs_refused_total[10m])) > 0
          or sum without (reason) (minichain_reorgs_refused_total) > 0
          and time() - process_start_time_seconds{job="minichain"} < 600
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} refused a branch of its peers'
          description: A checkpoint or max_reorg_depth forbids the branch. If the others follow it, this node stays behind permanently.
          runbook: docs/alerts.md#minichainreorgrefused

      - alert: MinichainWitnessAlarm
        expr: minichain_witness_alarm > 0
        labels:
          severity: critical
        annotations:
          summary: The chain of {{ $labels.node }} lost a block that its member had signed
          description: The key of this member signs nothing more. Find out which chain is right, then go on with a new key.
          runbook: docs/alerts.md#minichainwitnessalarm

      # A newcomer fetches blocks that have long been final.
      - alert: MinichainNotFinal
        expr: minichain_not_final_seconds > 120 unless on (job, instance) minichain_sync_active == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Blocks of {{ $labels.node }} do not become final
          description: A block has waited for more than 2 minutes for the votes of enough members. Until they vote, its entries can still move.
          runbook: docs/alerts.md#minichainnotfinal

      - alert: MinichainLogSplit
        expr: minichain_finality_obstacle{reason="contradiction"} == 1
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} knows two final blocks that contradict each other'
          description: The node casts no votes and serves no proofs until the members have chosen one branch.
          runbook: docs/alerts.md#minichainlogsplit

      - alert: MinichainFinalityObstacle
        expr: minichain_finality_obstacle{reason!="contradiction"} == 1 unless on (job, instance) minichain_sync_active == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Finality on {{ $labels.node }} is held up: {{ $labels.reason }}'
          description: For 2 minutes, this has kept blocks from becoming final on the node, or its member from voting.
          runbook: docs/alerts.md#minichainfinalityobstacle

      - alert: MinichainMemberMissing
        expr: max by (job, member) (minichain_member_missing) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} cannot be reached
          description: Another member has had no answer from its node for more than 5 minutes. If more go missing, no block becomes final.
          runbook: docs/alerts.md#minichainmembermissing

      - alert: MinichainMembersAlarm
        expr: minichain_members_alarms > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} has proof that a member broke the rules'
          description: A member signed votes that contradict each other, or two final blocks do. People have to decide whom to trust.
          runbook: docs/alerts.md#minichainmembersalarm

      # A sync that gets nothing ends within seconds, and the next one begins up to a minute later. So scrapes rarely show one.
      - alert: MinichainSyncStuck
        expr: |
          increase(minichain_syncs_failed_total[10m]) >= 4 and changes(minichain_chain_height[10m]) == 0
          or min_over_time(minichain_sync_active[1m]) == 1
          and changes(minichain_sync_progress_ratio[1m]) == 0
          and changes(minichain_chain_height[1m]) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The sync of {{ $labels.node }} makes no progress
          description: It has requested headers or blocks for 2 minutes and received none.
          runbook: docs/alerts.md#minichainsyncstuck

      - alert: MinichainMempoolNearFull
        expr: |
          sum without (kind) (minichain_mempool_transactions) / minichain_mempool_max_transactions >= 0.75
          or minichain_mempool_bytes / minichain_mempool_max_bytes >= 0.75
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The mempool of {{ $labels.node }} is {{ $value | humanizePercentage }} full
          description: Above 80% the node accepts no entries from peers; when the mempool is full, posts get 503. Blocks are mined too slowly, or not at all.
          runbook: docs/alerts.md#minichainmempoolnearfull

      - alert: MinichainMempoolFull
        expr: |
          increase(minichain_mempool_refused_total{reason="full"}[5m]) > 0
          or minichain_mempool_refused_total{reason="full"} > 0
          and on (job, instance) time() - process_start_time_seconds{job="minichain"} < 300
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} refuses posted entries'
          description: Within the last 5 minutes its mempool was full, and posts were answered 503.
          runbook: docs/alerts.md#minichainmempoolfull

      - alert: MinichainDiskErrors
        expr: |
          increase(minichain_faults_total[5m]) > 0
          or minichain_faults_total > 0 and time() - process_start_time_seconds{job="minichain"} < 300
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.node }} could not store blocks or entries'
          description: The disk is full or failing, or the database is damaged. The log has the error.
          runbook: docs/alerts.md#minichaindiskerrors

      - alert: MinichainEventLoopLag
        # Time, not a quantile of turns: a second is one turn among hundreds of short ones.
        expr: rate(minichain_event_loop_stalled_seconds_total[1m]) > 0.1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} is too busy to answer in time'
          description: It spent {{ $value | humanizePercentage }} of the last minute in single pieces of work of more than 0.1 s, and answered nobody meanwhile. If they last for seconds, heartbeats fail.
          runbook: docs/alerts.md#minichaineventlooplag

      - alert: MinichainMisbehaviour
        expr: sum without (code) (increase(minichain_peer_misbehaviour_total[5m])) > 20
        labels:
          severity: warning
        annotations:
          summary: Peers of {{ $labels.node }} break the rules
          description: More than 20 violations within 5 minutes. A peer attacks, or runs a version or settings that do not fit this network.
          runbook: docs/alerts.md#minichainmisbehaviour

      - alert: MinichainPeersBanned
        expr: increase(minichain_peer_bans_total[10m]) >= 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} bans one peer after another'
          description: 3 or more bans within 10 minutes. Peers attack, or this node's rules differ from those of the others.
          runbook: docs/alerts.md#minichainpeersbanned

      - alert: MinichainClockOff
        expr: |
          increase(minichain_blocks_rejected_total{code="time-too-new"}[10m]) > 0
          or minichain_blocks_rejected_total{code="time-too-new"} > 0
          and on (job, instance) time() - process_start_time_seconds{job="minichain"} < 600
        labels:
          severity: warning
        annotations:
          summary: The clock of {{ $labels.node }} is slow, or a miner's clock is fast
          description: It refused a block whose time is more than 2 hours ahead of its clock.
          runbook: docs/alerts.md#minichainclockoff
