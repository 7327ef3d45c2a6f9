# Alert rules for Prometheus. See docs/monitoring.md for setup. "runbook" links to the
# relevant section of docs/operations.md. If Prometheus monitors several clusters, give
# all targets of a cluster the same "cluster" label.
#
# severity: critical should page an operator; warning can wait until working hours.
groups:
  - name: mainstay
    rules:
      # Use only nodes with quorum: a partitioned node does not know what runs elsewhere.
      - alert: MainstayServiceAway
        expr: max by (cluster, service) (mainstay_service_running and on (job, instance) mainstay_quorate == 1) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.service }} is not running'
          description: 'The resource has been down for more than a minute. Run "mainstay explain {{ $labels.service }}" on a node to see the cause and the fix.'
          runbook: docs/operations.md#a-resource-is-down

      - alert: MainstayNotConfirmedOff
        expr: max by (cluster) (mainstay_alarm{kind="not confirmed off"}) > 0
        labels:
          severity: critical
        annotations:
          summary: 'A lost node cannot be fenced, which blocks the recovery of its resources'
          description: 'Run "mainstay status" to see the node and the failing fence device.'
          runbook: docs/operations.md#not-confirmed-off

      - alert: MainstayNoQuorum
        expr: max by (cluster) (mainstay_quorate) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No node has quorum, so the cluster cannot start resources'
          description: 'Run "mainstay status" to see which nodes and votes are missing.'
          runbook: docs/operations.md#no-quorum

      # A node that is off has no metrics, only the series "up". It is recognized by the job name
      # "mainstay", or under another name for a day after its last response.
      - alert: MainstayClusterDown
        expr: |
          group by (cluster) (mainstay_up or up{job="mainstay"} or (up and on (job, instance) max_over_time(mainstay_up[1d])))
          unless on (cluster) mainstay_up == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No cluster daemon responds, so no resource is monitored or recovered'
          description: 'Check whether the nodes are powered on and reachable, then run "systemctl status mainstay" on them.'
          runbook: docs/operations.md#the-daemon-does-not-start

      - alert: MainstayNodeMissing
        expr: max by (cluster) (mainstay_members) < max by (cluster) (mainstay_nodes)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A node is missing from the cluster'
          description: 'Resources may still be running, but redundancy is reduced. Run "mainstay status" to see which nodes are missing.'
          runbook: docs/operations.md#a-node-is-missing

      - alert: MainstayDaemonAway
        expr: mainstay_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster daemon on {{ $labels.instance }} is not responding'
          description: 'Run "systemctl status mainstay" on that node to see the cause.'
          runbook: docs/operations.md#the-daemon-does-not-start

      - alert: MainstayFailover
        expr: max by (cluster, node) (increase(mainstay_failovers_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} was lost and its resources failed over to other nodes'
          description: 'Run "mainstay history" to see what happened. The metric mainstay_failover_seconds shows how long it took.'
          runbook: docs/operations.md#a-node-is-missing

      - alert: MainstayFencingFails
        expr: max by (cluster, node) (increase(mainstay_fencing_failures_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Fencing of {{ $labels.node }} failed'
          description: 'If the node fails now, its resources may not recover without manual intervention. Run "mainstay fence history" to see the output of the fence device.'
          runbook: docs/operations.md#not-confirmed-off

      - alert: MainstayResourceFailed
        expr: max by (cluster, resource, node) (ha_cluster_pacemaker_fail_count) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.resource }} failed on {{ $labels.node }}'
          description: 'Run "mainstay status" to see the error that the agent reported. After fixing the cause, clear the failure with: mainstay resource cleanup {{ $labels.resource }}.'
          runbook: docs/operations.md#a-resource-failed

      - alert: MainstayOperationSlow
        expr: max by (cluster, resource, operation) (mainstay_operation_seconds / mainstay_operation_timeout_seconds) > 0.8
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.operation }} of {{ $labels.resource }} took {{ $value | humanizePercentage }} of its timeout'
          description: 'An operation that exceeds its timeout fails. If a stop operation fails, the cluster fences the node.'
          runbook: docs/operations.md#an-operation-is-slow

      - alert: MainstayLinkDown
        expr: min by (cluster, node, link) (mainstay_link_up and on (job, instance, node) ha_cluster_pacemaker_nodes{status="online"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Link {{ $labels.link }} to {{ $labels.node }} is down'
          description: 'The node is still reachable on another link. If that link also fails, the node will be declared lost.'
          runbook: docs/operations.md#a-link-is-down

      - alert: MainstayPaused
        expr: increase(mainstay_pause_seconds_count[1h]) > 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} stalls repeatedly'
          description: 'The daemon stalled for at least half the token timeout {{ $value | humanize }} times in the last hour. A node that stalls for longer than the stall tolerance is fenced.'
          runbook: docs/operations.md#a-node-stalls

      - alert: MainstayAlarm
        expr: max by (cluster, kind) (mainstay_alarm{kind!="not confirmed off"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Cluster alarm "{{ $labels.kind }}" is active'
          description: 'Run "mainstay status" to see the details and the fix.'
          runbook: 'docs/operations.md#{{ reReplaceAll " " "-" $labels.kind }}'

      - alert: MainstayFailoverAtRisk
        expr: max by (cluster, id) (mainstay_finding{level="critical",acknowledged="false"} and on (job, instance) mainstay_quorate == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A node failure may leave resources down: {{ $labels.id }}'
          description: 'Run "mainstay doctor" on a node to see the consequence and the fix.'
          runbook: docs/doctor.md#critical

      - alert: MainstayReadinessUnknown
        expr: max by (cluster, id) (mainstay_finding{level="unknown",acknowledged="false"} and on (job, instance) mainstay_quorate == 1)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'A readiness check has no result: {{ $labels.id }}'
          description: 'Run "mainstay doctor" on a node to see the consequence and the fix.'
          runbook: docs/doctor.md#unknown

      - alert: MainstayReadinessWarning
        expr: max by (cluster, id) (mainstay_finding{level="warning",acknowledged="false"} and on (job, instance) mainstay_quorate == 1)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'A readiness check found a problem: {{ $labels.id }}'
          description: 'Run "mainstay doctor" on a node to see the consequence and the fix.'
          runbook: docs/doctor.md#warning

      - alert: MainstayForgottenNode
        expr: max by (cluster, node, status) (ha_cluster_pacemaker_nodes{status=~"standby|maintenance"}) == 1
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.node }} has been in {{ $labels.status }} for a day'
          description: 'No resources can fail over to this node. To return it to service, run: mainstay node online {{ $labels.node }}, or mainstay node ready {{ $labels.node }} after maintenance.'
          runbook: docs/operations.md#routine-tasks
