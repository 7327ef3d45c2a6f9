# Situations and what they raise: promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: findings raise alerts, unless they are acknowledged or from a node without quorum
    interval: 1m
    input_series:
      - {series: 'mainstay_quorate{cluster="a",instance="n1"}', values: '1x40'}
      - {series: 'mainstay_quorate{cluster="a",instance="n2"}', values: '0x40'}
      - {series: 'mainstay_finding{cluster="a",instance="n1",id="quorum-device-unreachable",level="critical",acknowledged="false"}', values: '1x40'}
      - {series: 'mainstay_finding{cluster="a",instance="n1",id="no-failover:backup",level="critical",acknowledged="true"}', values: '1x40'}
      - {series: 'mainstay_finding{cluster="a",instance="n2",id="no-quorum",level="critical",acknowledged="false"}', values: '1x40'}
      - {series: 'mainstay_finding{cluster="a",instance="n1",id="not-checked:n3",level="unknown",acknowledged="false"}', values: '1x40'}
      - {series: 'mainstay_finding{cluster="a",instance="n1",id="config-differs",level="warning",acknowledged="false"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 4m, alertname: MainstayFailoverAtRisk}
      - eval_time: 6m
        alertname: MainstayFailoverAtRisk
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, id: 'quorum-device-unreachable'}
            exp_annotations:
              summary: 'A node failure may leave resources down: quorum-device-unreachable'
              description: 'Run "mainstay doctor" on a node to see the consequence and the fix.'
              runbook: docs/doctor.md#critical
      - eval_time: 31m
        alertname: MainstayReadinessUnknown
        exp_alerts:
          - exp_labels: {severity: warning, cluster: a, id: 'not-checked:n3'}
            exp_annotations:
              summary: 'A readiness check has no result: not-checked:n3'
              description: 'Run "mainstay doctor" on a node to see the consequence and the fix.'
              runbook: docs/doctor.md#unknown
      - eval_time: 31m
        alertname: MainstayReadinessWarning
        exp_alerts:
          - exp_labels: {severity: warning, cluster: a, id: 'config-differs'}
            exp_annotations:
              summary: 'A readiness check found a problem: config-differs'
              description: 'Run "mainstay doctor" on a node to see the consequence and the fix.'
              runbook: docs/doctor.md#warning

  - name: a service is away; the node that is cut off thinks so of all of them
    interval: 30s
    input_series:
      - {series: 'mainstay_quorate{cluster="a",instance="n1"}', values: '1x20'}
      - {series: 'mainstay_quorate{cluster="a",instance="n2"}', values: '0x20'}
      - {series: 'mainstay_service_running{cluster="a",instance="n1",service="db"}', values: '1x4 0x16'}
      - {series: 'mainstay_service_running{cluster="a",instance="n2",service="db"}', values: '0x20'}
      - {series: 'mainstay_service_running{cluster="a",instance="n1",service="vip"}', values: '1x20'}
      - {series: 'mainstay_service_running{cluster="a",instance="n2",service="vip"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 3m, alertname: MainstayServiceAway}
      - eval_time: 5m
        alertname: MainstayServiceAway
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a, service: db}
            exp_annotations:
              summary: db is not running
              description: 'The resource has been down for more than a minute. Run "mainstay explain db" on a node to see the cause and the fix.'
              runbook: docs/operations.md#a-resource-is-down
      - {eval_time: 5m, alertname: MainstayNoQuorum}

  - name: a failover of seconds wakes nobody
    interval: 30s
    input_series:
      - {series: 'mainstay_quorate{cluster="a",instance="n1"}', values: '1x20'}
      - {series: 'mainstay_service_running{cluster="a",instance="n1",service="db"}', values: '1 1 1 0 1x16'}
      - {series: 'mainstay_failovers_total{cluster="a",instance="n1",node="n2"}', values: '0x3 1x17'}
      - {series: 'mainstay_members{cluster="a",instance="n1"}', values: '2x3 1x17'}
      - {series: 'mainstay_nodes{cluster="a",instance="n1"}', values: '2x20'}
    alert_rule_test:
      - {eval_time: 3m, alertname: MainstayServiceAway}
      - eval_time: 3m
        alertname: MainstayFailover
        exp_alerts:
          - exp_labels: {severity: warning, cluster: a, node: n2}
            exp_annotations:
              summary: n2 was lost and its resources failed over to other nodes
              description: 'Run "mainstay history" to see what happened. The metric mainstay_failover_seconds shows how long it took.'
              runbook: docs/operations.md#a-node-is-missing
      - {eval_time: 3m, alertname: MainstayNodeMissing}
      - eval_time: 8m
        alertname: MainstayNodeMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: a}
            exp_annotations:
              summary: A node is missing from the cluster
              description: 'Resources may still be running, but redundancy is reduced. Run "mainstay status" to see which nodes are missing.'
              runbook: docs/operations.md#a-node-is-missing

  - name: all of one cluster without quorum, another with it
    interval: 30s
    input_series:
      - {series: 'mainstay_quorate{cluster="a",instance="n1"}', values: '0x20'}
      - {series: 'mainstay_quorate{cluster="b",instance="m1"}', values: '1x20'}
      - {series: 'mainstay_quorate{cluster="b",instance="m2"}', values: '0x20'}
      - {series: 'mainstay_up{cluster="b",instance="m3"}', values: '1 0x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MainstayNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a}
            exp_annotations:
              summary: No node has quorum, so the cluster cannot start resources
              description: 'Run "mainstay status" to see which nodes and votes are missing.'
              runbook: docs/operations.md#no-quorum
      - eval_time: 6m
        alertname: MainstayDaemonAway
        exp_alerts:
          - exp_labels: {severity: warning, cluster: b, instance: m3}
            exp_annotations:
              summary: The cluster daemon on m3 is not responding
              description: 'Run "systemctl status mainstay" on that node to see the cause.'
              runbook: docs/operations.md#the-daemon-does-not-start

  - name: alarms name their section; the one that services wait for wakes people
    interval: 30s
    input_series:
      - {series: 'mainstay_alarm{cluster="a",instance="n1",kind="clock jump"}', values: '1x20'}
      - {series: 'mainstay_alarm{cluster="a",instance="n1",kind="not confirmed off"}', values: '1x20'}
      - {series: 'mainstay_alarm{cluster="a",instance="n2",kind="not confirmed off"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MainstayAlarm
        exp_alerts:
          - exp_labels: {severity: warning, cluster: a, kind: clock jump}
            exp_annotations:
              summary: Cluster alarm "clock jump" is active
              description: 'Run "mainstay status" to see the details and the fix.'
              runbook: docs/operations.md#clock-jump
      - eval_time: 0m
        alertname: MainstayNotConfirmedOff
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a}
            exp_annotations:
              summary: A lost node cannot be fenced, which blocks the recovery of its resources
              description: 'Run "mainstay status" to see the node and the failing fence device.'
              runbook: docs/operations.md#not-confirmed-off

  - name: slow operations, failures, fencings that fail, pauses
    interval: 1m
    input_series:
      - {series: 'mainstay_operation_seconds{instance="n1",resource="db",operation="stop"}', values: '54x20'}
      - {series: 'mainstay_operation_timeout_seconds{instance="n1",resource="db",operation="stop"}', values: '60x20'}
      - {series: 'mainstay_operation_seconds{instance="n1",resource="db",operation="start"}', values: '5x20'}
      - {series: 'mainstay_operation_timeout_seconds{instance="n1",resource="db",operation="start"}', values: '60x20'}
      - {series: 'ha_cluster_pacemaker_fail_count{instance="n1",resource="db",node="n2"}', values: '1000000x20'}
      - {series: 'mainstay_fencing_failures_total{instance="n1",node="n2"}', values: '0 0 1x18'}
      - {series: 'mainstay_fencing_failures_total{instance="n1",node="n1"}', values: '0x20'}
      - {series: 'mainstay_pause_seconds_count{instance="n1"}', values: '0+1x20'}
      - {series: 'mainstay_pause_seconds_count{instance="n2"}', values: '0 1x19'}
    alert_rule_test:
      - eval_time: 5m
        alertname: MainstayOperationSlow
        exp_alerts:
          - exp_labels: {severity: warning, resource: db, operation: stop}
            exp_annotations:
              summary: stop of db took 90% of its timeout
              description: 'An operation that exceeds its timeout fails. If a stop operation fails, the cluster fences the node.'
              runbook: docs/operations.md#an-operation-is-slow
      - eval_time: 5m
        alertname: MainstayResourceFailed
        exp_alerts:
          - exp_labels: {severity: warning, resource: db, node: n2}
            exp_annotations:
              summary: db failed on n2
              description: 'Run "mainstay status" to see the error that the agent reported. After fixing the cause, clear the failure with: mainstay resource cleanup db.'
              runbook: docs/operations.md#a-resource-failed
      - eval_time: 5m
        alertname: MainstayFencingFails
        exp_alerts:
          - exp_labels: {severity: warning, node: n2}
            exp_annotations:
              summary: Fencing of n2 failed
              description: 'If the node fails now, its resources may not recover without manual intervention. Run "mainstay fence history" to see the output of the fence device.'
              runbook: docs/operations.md#not-confirmed-off
      - eval_time: 10m
        alertname: MainstayPaused
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1}
            exp_annotations:
              summary: n1 stalls repeatedly
              description: 'The daemon stalled for at least half the token timeout 10 times in the last hour. A node that stalls for longer than the stall tolerance is fenced.'
              runbook: docs/operations.md#a-node-stalls

  - name: a link is down, and one to a node that is gone, which has an alert of its own
    interval: 1m
    input_series:
      - {series: 'mainstay_link_up{job="m",instance="n1",node="n2",link="1"}', values: '0x20'}
      - {series: 'mainstay_link_up{job="m",instance="n1",node="n2",link="0"}', values: '1x20'}
      - {series: 'mainstay_link_up{job="m",instance="n1",node="n3",link="0"}', values: '0x20'}
      - {series: 'ha_cluster_pacemaker_nodes{job="m",instance="n1",node="n2",status="online",type="member"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 6m
        alertname: MainstayLinkDown
        exp_alerts:
          - exp_labels: {severity: warning, node: n2, link: '1'}
            exp_annotations:
              summary: Link 1 to n2 is down
              description: 'The node is still reachable on another link. If that link also fails, the node will be declared lost.'
              runbook: docs/operations.md#a-link-is-down

  - name: a node that was forgotten in standby
    interval: 5m
    input_series:
      - {series: 'ha_cluster_pacemaker_nodes{instance="n1",node="n2",status="standby",type="member"}', values: '1x320'}
    alert_rule_test:
      - {eval_time: 20h, alertname: MainstayForgottenNode}
      - eval_time: 25h
        alertname: MainstayForgottenNode
        exp_alerts:
          - exp_labels: {severity: warning, node: n2, status: standby}
            exp_annotations:
              summary: n2 has been in standby for a day
              description: 'No resources can fail over to this node. To return it to service, run: mainstay node online n2, or mainstay node ready n2 after maintenance.'
              runbook: docs/operations.md#routine-tasks

  - name: dead clusters, by their daemons (a) or their power (b, c); one node suffices (d); other jobs do not count (e)
    interval: 1m
    input_series:
      - {series: 'mainstay_up{cluster="a",job="mainstay",instance="a1"}', values: '1 1 0x20'}
      - {series: 'mainstay_up{cluster="a",job="mainstay",instance="a2"}', values: '1 1 0x20'}
      - {series: 'up{cluster="b",job="mainstay",instance="b1"}', values: '1 1 0x20'}
      - {series: 'mainstay_up{cluster="b",job="mainstay",instance="b1"}', values: '1 1 stale'}
      - {series: 'up{cluster="c",job="ha",instance="c1"}', values: '1 1 0x20'}
      - {series: 'mainstay_up{cluster="c",job="ha",instance="c1"}', values: '1 1 stale'}
      - {series: 'up{cluster="d",job="mainstay",instance="d1"}', values: '0x22'}
      - {series: 'mainstay_up{cluster="d",job="mainstay",instance="d2"}', values: '1x22'}
      - {series: 'up{cluster="e",job="node",instance="e1"}', values: '0x22'}
    alert_rule_test:
      - {eval_time: 2m, alertname: MainstayClusterDown}
      - eval_time: 20m
        alertname: MainstayClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, cluster: a}
            exp_annotations:
              summary: No cluster daemon responds, so no resource is monitored or recovered
              description: 'Check whether the nodes are powered on and reachable, then run "systemctl status mainstay" on them.'
              runbook: docs/operations.md#the-daemon-does-not-start
          - exp_labels: {severity: critical, cluster: b}
            exp_annotations:
              summary: No cluster daemon responds, so no resource is monitored or recovered
              description: 'Check whether the nodes are powered on and reachable, then run "systemctl status mainstay" on them.'
              runbook: docs/operations.md#the-daemon-does-not-start
          - exp_labels: {severity: critical, cluster: c}
            exp_annotations:
              summary: No cluster daemon responds, so no resource is monitored or recovered
              description: 'Check whether the nodes are powered on and reachable, then run "systemctl status mainstay" on them.'
              runbook: docs/operations.md#the-daemon-does-not-start
