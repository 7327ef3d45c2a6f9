# Alert rules for Prometheus. docs/monitoring.md says how to use them; "runbook" names the
# section of docs/operations.md that helps. Targets of one cluster need a common label
# "cluster" if Prometheus watches several.
#
# severity: critical wakes somebody, warning waits until the morning.
groups:
  - name: mainstay
    rules:
      # Only nodes with quorum know what runs: one that is cut off sees nothing but itself.
      - alert: MainstayServiceAway
        expr: max by (cluster, service) (mainstay_service_running and on (job, instance) mainstay_quorate == 1) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.service }} does not run'
          description: 'The cluster has not brought it back for a minute. "mainstay explain {{ $labels.service }}" on a node says why, and what helps.'
          runbook: docs/operations.md#a-service-is-away

      - alert: MainstayNotConfirmedOff
        expr: max by (cluster) (mainstay_alarm{kind="not confirmed off"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'A lost node cannot be confirmed off, and its services wait for that'
          description: '"mainstay status" names the node, and the fence device that fails.'
          runbook: docs/operations.md#not-confirmed-off

      - alert: MainstayNoQuorum
        expr: max by (cluster) (mainstay_quorate) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No node has quorum, so the cluster starts nothing'
          description: '"mainstay status" says which nodes and votes are missing.'
          runbook: docs/operations.md#no-quorum

      - alert: MainstayNodeMissing
        expr: max by (cluster) (mainstay_members) < max by (cluster) (mainstay_nodes)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A node is missing from the cluster'
          description: 'The services may run, but the next loss may cost more than this one. "mainstay status" names the nodes that are missing.'
          runbook: docs/operations.md#a-node-is-missing

      - alert: MainstayDaemonAway
        expr: mainstay_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster daemon on {{ $labels.instance }} does not answer'
          description: '"systemctl status mainstay" there says why.'
          runbook: docs/operations.md#the-daemon-does-not-start

      - alert: MainstayFailover
        expr: max by (cluster, node) (increase(mainstay_failovers_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} was lost, and the others took its services over'
          description: '"mainstay history" tells what happened, mainstay_failover_seconds how long it took.'
          runbook: docs/operations.md#a-node-is-missing

      - alert: MainstayFencingFails
        expr: max by (cluster, node) (increase(mainstay_fencing_failures_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'A fencing of {{ $labels.node }} failed'
          description: 'If the node dies now, its services may wait for an operator. "mainstay fence history" has what the device said.'
          runbook: docs/operations.md#not-confirmed-off

      - alert: MainstayResourceFailed
        expr: max by (cluster, resource, node) (ha_cluster_pacemaker_fail_count) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.resource }} failed on {{ $labels.node }}'
          description: '"mainstay status" has what its agent said. Forget the failure when the cause is mended: mainstay resource cleanup {{ $labels.resource }}.'
          runbook: docs/operations.md#a-service-failed

      - alert: MainstayOperationSlow
        expr: max by (cluster, resource, operation) (mainstay_operation_seconds / mainstay_operation_timeout_seconds) > 0.8
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.operation }} of {{ $labels.resource }} took {{ $value | humanizePercentage }} of its timeout'
          description: 'Once it takes longer, the cluster counts it as failed, and fences the node if it is a stop.'
          runbook: docs/operations.md#an-operation-is-slow

      - alert: MainstayLinkDown
        expr: min by (cluster, node, link) (mainstay_link_up and on (job, instance, node) ha_cluster_pacemaker_nodes{status="online"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Link {{ $labels.link }} to {{ $labels.node }} is down'
          description: 'The node is reached over another link; the loss of that one would cost the node.'
          runbook: docs/operations.md#a-link-is-down

      - alert: MainstayPaused
        expr: increase(mainstay_pause_seconds_count[1h]) > 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} stands still again and again'
          description: 'Its daemon did not run for half the token timeout or longer, {{ $value | humanize }} times within an hour. A pause beyond the stall tolerance gets the node fenced.'
          runbook: docs/operations.md#a-node-stands-still

      - alert: MainstayAlarm
        expr: max by (cluster, kind) (mainstay_alarm{kind!="not confirmed off"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster raises the alarm "{{ $labels.kind }}"'
          description: '"mainstay status" has its text and the remedy.'
          runbook: 'docs/operations.md#{{ reReplaceAll " " "-" $labels.kind }}'

      - alert: MainstayForgottenNode
        expr: max by (cluster, node, status) (ha_cluster_pacemaker_nodes{status=~"standby|maintenance"}) == 1
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} has been in {{ $labels.status }} for a day'
          description: 'It takes over nothing meanwhile. Back into service: mainstay node online {{ $labels.node }}, or mainstay node ready {{ $labels.node }} after maintenance.'
          runbook: docs/operations.md#every-day
