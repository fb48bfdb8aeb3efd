# Run with "promtool test rules". Each series is healthy for 20 minutes, and then is not.
# So each alert must be silent in the first minute of the fault, and fire once its delay has passed.
rule_files:
  - prometheus-alerts.yml
tests:
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="mappings-high"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: RegentHealthFindings, eval_time: 20m}
      - alertname: RegentHealthFindings
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning, code: mappings-high}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regenthealthfindings", summary: "host1 reports the finding mappings-high. Run regent health to see what to do."}

  - interval: 1m
    input_series:
      - {series: 'kafka_cluster_cluster_leaderlesspartitioncount{job="kafka",instance="host1"}', values: 0x19 1x20}
      - {series: 'kafka_cluster_cluster_leaderlesspartitioncount{job="kafka",instance="host2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentLeaderlessPartitions, eval_time: 20m}
      - alertname: RegentLeaderlessPartitions
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentleaderlesspartitions", summary: "Partitions have no leader. Run regent health to see which, and what to do."}

  - interval: 1m
    input_series:
      - {series: 'kafka_cluster_cluster_underminisrpartitioncount{job="kafka",instance="host1"}', values: 0x19 1x20}
      - {series: 'kafka_cluster_cluster_underminisrpartitioncount{job="kafka",instance="host2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentPartitionsBelowMinIsr, eval_time: 20m}
      - alertname: RegentPartitionsBelowMinIsr
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentpartitionsbelowminisr", summary: "Partitions refuse writes with acks=all. Run regent health to see which."}

  - interval: 1m
    input_series:
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentUnderReplicatedPartitions, eval_time: 20m}
      - alertname: RegentUnderReplicatedPartitions
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentunderreplicatedpartitions", summary: "Followers of the leader host1 are behind or down. Run regent health to see which."}

  - interval: 1m
    input_series:
      - {series: 'kafka_server_replicamanager_partitionswithlatetransactionscount{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentLateTransactions, eval_time: 20m}
      - alertname: RegentLateTransactions
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentlatetransactions", summary: "A transaction blocks consumers on host1. Inspect it with regent transaction."}

  - interval: 1m
    input_series:
      - {series: 'kafka_server_sessionexpirelistener_zookeeperreachable{job="kafka",instance="host1"}', values: 1x19 0x20}
    alert_rule_test:
      - {alertname: RegentZooKeeperUnreachable, eval_time: 20m}
      - alertname: RegentZooKeeperUnreachable
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentzookeeperunreachable", summary: "host1 cannot use ZooKeeper. Check its servers and the network."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="kafka",instance="host1"}', values: 1x19 0x20}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="kafka",instance="host2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentNoSingleController, eval_time: 20m}
      - alertname: RegentNoSingleController
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentnosinglecontroller", summary: "The cluster does not have exactly one active controller. Check ZooKeeper, and that all nodes are scraped."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_fitnesserrorcount{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentNodeUnfit, eval_time: 20m}
      - alertname: RegentNodeUnfit
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentnodeunfit", summary: "host1 cannot serve as controller. Its log says why."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_unreadableznodecount{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentUnreadableZnodes, eval_time: 20m}
      - alertname: RegentUnreadableZnodes
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentunreadableznodes", summary: "host1 cannot parse some znodes. Repair those that its log names."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_invaliddecisioncount{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentInvalidDecisions, eval_time: 20m}
      - alertname: RegentInvalidDecisions
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentinvaliddecisions", summary: "host1 has discarded a decision, which is a bug. Report it with the log."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_controllerchannelmanager_totalqueuesize{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentControllerQueue, eval_time: 20m}
      - alertname: RegentControllerQueue
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentcontrollerqueue", summary: "Partition states wait on host1. Look for a slow broker."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_controllerchannelmanager_unusablebrokercount{job="kafka",instance="host1",cause="tls"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentUnusableBrokers, eval_time: 20m}
      - alertname: RegentUnusableBrokers
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, cause: tls, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentunusablebrokers", summary: "host1, the controller or a standby, cannot send requests to some brokers (cause: tls). Run regent controller, and read the log of that node."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_operations_planstuck{job="kafka",instance="host1"}', values: 0x19 1x20}
      - {series: 'kafka_controller_operations_planstuck{job="kafka",instance="host2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentPlanStuck, eval_time: 20m}
      - alertname: RegentPlanStuck
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kafka, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentplanstuck", summary: "No move of the plan advances. The live page says why."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_operations_healingblockedbrokers{job="kafka",instance="host1"}', values: 0x19 1x20}
      - {series: 'kafka_controller_operations_healingblockedbrokers{job="kafka",instance="host2"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentHealingBlocked, eval_time: 20m}
      - alertname: RegentHealingBlocked
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kafka, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regenthealingblocked", summary: "Healing cannot advance. The live page says why."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logmanager_offlinelogdirectorycount{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentLogDirectoryFailed, eval_time: 20m}
      - alertname: RegentLogDirectoryFailed
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentlogdirectoryfailed", summary: "A log directory of host1 has failed. Repair or replace the disk, and restart the broker."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logmanager_stalledlogdirectorycount{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentLogDirectoryStalled, eval_time: 20m}
      - alertname: RegentLogDirectoryStalled
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentlogdirectorystalled", summary: "A disk of host1 has stalled. Check the disk."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logcleanermanager_uncleanable_partitions_count{job="kafka",instance="host1"}', values: 0x19 1x20}
    alert_rule_test:
      - {alertname: RegentCompactionFailed, eval_time: 20m}
      - alertname: RegentCompactionFailed
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentcompactionfailed", summary: "host1 cannot compact some logs. Its log says why."}

  - interval: 1m
    input_series:
      - {series: 'regent_consumergroup_complete{job="kafka",instance="host1"}', values: 1x19 0x20}
    alert_rule_test:
      - {alertname: RegentGroupLagIncomplete, eval_time: 20m}
      - alertname: RegentGroupLagIncomplete
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentgrouplagincomplete", summary: "host1 cannot read the lag of some groups. The live page says why."}

  - interval: 1m
    input_series:
      - {series: 'process_open_fds{job="kafka",instance="host1"}', values: 700x19 900x20}
      - {series: 'process_max_fds{job="kafka",instance="host1"}', values: 1000x40}
      - {series: 'kafka_server_health_findingcount{job="kafka",instance="host1"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentFileDescriptors, eval_time: 20m}
      - alertname: RegentFileDescriptors
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentfiledescriptors", summary: "host1 uses most of its file descriptors. Stop clients that leak connections, or raise the limit."}

  # A lasting finding hides no later one.
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="mappings-high"}', values: 1x40}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="disk-near-reserve"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="heap-high"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="certificate-expiring"}', values: _x20 1x20}
    alert_rule_test:
      - alertname: RegentHealthFindings
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning, code: mappings-high}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regenthealthfindings", summary: "host1 reports the finding mappings-high. Run regent health to see what to do."}
      - {alertname: RegentDiskSpace, eval_time: 20m}
      - alertname: RegentDiskSpace
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning, code: disk-near-reserve}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentdiskspace", summary: "A disk of host1 is nearly full (disk-near-reserve). Lower the retention, or enlarge the disk."}
      - {alertname: RegentHeap, eval_time: 20m}
      - alertname: RegentHeap
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning, code: heap-high}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentheap", summary: "The heap of host1 is nearly full (heap-high). Raise -Xmx, and restart the node."}
      - {alertname: RegentCertificateExpires, eval_time: 20m}
      - alertname: RegentCertificateExpires
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host1, severity: warning, code: certificate-expiring}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentcertificateexpires", summary: "A certificate of host1 expires soon or has expired (certificate-expiring). Renew it, or remove it if it is unused."}

  # One of two clusters is down.
  - interval: 1m
    input_series:
      - {series: 'kafka_server_health_findingcount{job="kafka",instance="host1"}', values: 0x19 stale}
      - {series: 'kafka_server_health_findingcount{job="other",instance="host1"}', values: 0x40}
    alert_rule_test:
      - {alertname: RegentClusterDown, eval_time: 20m}
      - alertname: RegentClusterDown
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentclusterdown", summary: "No node of the cluster can be scraped. Start the nodes, or check the scrape job."}

  # One job scrapes two clusters, each with its own controller. Then one of them stops.
  - interval: 1m
    input_series:
      - {series: 'kafka_server_health_findingcount{job="pods",namespace="shop",instance="host1"}', values: 0x19 stale}
      - {series: 'kafka_server_health_findingcount{job="pods",namespace="bank",instance="host2"}', values: 0x40}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="pods",namespace="shop",instance="host1"}', values: 1x19 stale}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="pods",namespace="bank",instance="host2"}', values: 1x40}
      - {series: 'regent_health_findings{job="pods",namespace="shop",instance="host1",code="leader-fenced"}', values: 1x19 stale}
      - {series: 'regent_health_findings{job="pods",namespace="bank",instance="host2",code="leader-fenced"}', values: 1x40}
    alert_rule_test:
      - {alertname: RegentNoSingleController, eval_time: 10m}
      - alertname: RegentWritesBlocked
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: pods, namespace: shop, severity: critical, code: leader-fenced}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (leader-fenced). Run regent health, and check host1."}
          - exp_labels: {job: pods, namespace: bank, severity: critical, code: leader-fenced}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (leader-fenced). Run regent health, and check host2."}
      - alertname: RegentClusterDown
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: pods, namespace: shop, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentclusterdown", summary: "No node of the cluster can be scraped. Start the nodes, or check the scrape job."}

  # No node has ever responded.
  - interval: 1m
    input_series:
      - {series: 'up{job="kafka",instance="host1"}', values: 0x20}
    alert_rule_test:
      - alertname: RegentClusterDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentclusterdown", summary: "No node of the cluster can be scraped. Start the nodes, or check the scrape job."}

  # A broker of Kafka is the controller, and the last invalid decision is over an hour old.
  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="kafka",instance="host1"}', values: 0x70}
      - {series: 'kafka_controller_kafkacontroller_controlleriskafka{job="kafka",instance="host1"}', values: 1x70}
      - {series: 'kafka_controller_kafkacontroller_invaliddecisioncount{job="kafka",instance="host1"}', values: 0 1x70}
    alert_rule_test:
      - {alertname: RegentNoSingleController, eval_time: 70m}
      - {alertname: RegentInvalidDecisions, eval_time: 70m}

  - interval: 1m
    input_series:
      - {series: 'regent_log_damage{job="kafka",broker="1",level="problem",range="orders-0:5-9"}', values: _x20 1x20}
      - {series: 'regent_log_damage{job="kafka",broker="2",level="warning",range="orders-0:5-9"}', values: _x20 1x20}
      - {series: 'regent_log_damage{job="kafka"}', values: 0x40}
      - {series: 'regent_health_findings{job="kafka",code="leader-damaged"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: RegentLeaderDamaged, eval_time: 20m}
      - {alertname: RegentReplicaDamaged, eval_time: 20m}
      - {alertname: RegentHealthFindings, eval_time: 30m}
      - alertname: RegentLeaderDamaged
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, broker: "1", level: problem, range: "orders-0:5-9", severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentleaderdamaged", summary: "Broker 1 cannot serve the damaged records orders-0:5-9."}
      - alertname: RegentReplicaDamaged
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, broker: "2", level: warning, range: "orders-0:5-9", severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentreplicadamaged", summary: "Broker 2 has not repaired the damaged records orders-0:5-9."}

  # The alert names the awaited broker, and the finding raises no second one.
  - interval: 1m
    input_series:
      - {series: 'regent_broker_awaited{job="kafka",instance="host1",broker="3"}', values: _x20 1x20}
      - {series: 'regent_broker_awaited{job="kafka",instance="host2"}', values: 0x40}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="broker-awaited"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: RegentBrokerAwaited, eval_time: 20m}
      - {alertname: RegentHealthFindings, eval_time: 30m}
      - alertname: RegentBrokerAwaited
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, broker: "3", severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentbrokerawaited", summary: "Partitions have no leader until broker 3 is back, because another broker has lost its storage and may lack records. Bring it back, or end the wait with regent replicas elect --lost-storage, which may lose records. If it will never return, run regent abandon."}

  # An unreadable znode has an alert of its own.
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="znode-unreadable"}', values: 1x10}
    alert_rule_test:
      - {alertname: RegentHealthFindings, eval_time: 10m}

  # A dead ZooKeeper server raises one alert, which lasts while host1 restarts and has to find the server down again.
  - interval: 1m
    input_series:
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host1",server="zk2:2181"}', values: 0x19 1x4 stale 0 1x13}
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host2",server="zk2:2181"}', values: 0x19 1x20}
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host1",server="zk1:2181"}', values: 0x40}
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host2",server="zk1:2181"}', values: 0x40}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="zookeeper-server-down"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="zookeeper-server-down"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: RegentZooKeeperServerDown, eval_time: 20m}
      - {alertname: RegentHealthFindings, eval_time: 30m}
      - alertname: RegentZooKeeperServerDown
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: kafka, server: "zk2:2181", severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentzookeeperserverdown", summary: "ZooKeeper server zk2:2181 is down or unreachable. Stop no other server until it is back."}
      - alertname: RegentZooKeeperServerDown
        eval_time: 26m
        exp_alerts:
          - exp_labels: {job: kafka, server: "zk2:2181", severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentzookeeperserverdown", summary: "ZooKeeper server zk2:2181 is down or unreachable. Stop no other server until it is back."}

  # Full disks raise one critical alert. It names their brokers, and neither the leader host1 nor a node of another cluster.
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="writes-lack-space"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="writes-lack-space"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="disk-short"}', values: 0x40}
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="disk-short"}', values: 0x19 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host3",code="disk-short"}', values: 0x19 1x20}
      - {series: 'regent_health_findings{job="other",instance="host4",code="disk-short"}', values: _x22 1x18}
    alert_rule_test:
      - {alertname: RegentWritesBlocked, eval_time: 21m}
      - {alertname: RegentHealthFindings, eval_time: 30m}
      - alertname: RegentWritesBlocked
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, code: writes-lack-space, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (writes-lack-space). Run regent health, and check host2, host3."}
      - alertname: RegentDiskSpace
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host2, code: disk-short, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentdiskspace", summary: "A disk of host2 is full up to its reserve, and refuses producers (disk-short). Lower the retention, or enlarge the disk."}
          - exp_labels: {job: kafka, instance: host3, code: disk-short, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentdiskspace", summary: "A disk of host3 is full up to its reserve, and refuses producers (disk-short). Lower the retention, or enlarge the disk."}

  # One full disk stops no write once its broker has handed its partitions over.
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="disk-short"}', values: 0x19 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="writes-lack-space"}', values: _x20 1 stale}
    alert_rule_test:
      - {alertname: RegentWritesBlocked, eval_time: 20m}
      - {alertname: RegentWritesBlocked, eval_time: 22m}
      - {alertname: RegentWritesBlocked, eval_time: 40m}
      - alertname: RegentDiskSpace
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: kafka, instance: host2, code: disk-short, severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentdiskspace", summary: "A disk of host2 is full up to its reserve, and refuses producers (disk-short). Lower the retention, or enlarge the disk."}

  # Each other code that stops writes is critical, and raises no warning besides.
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="config-unread"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="follower-unreachable"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="leader-fenced"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="leader-not-ready"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="replica-offline"}', values: _x20 1x20}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="writes-lack-time"}', values: _x20 1x20}
    alert_rule_test:
      - {alertname: RegentWritesBlocked, eval_time: 21m}
      - {alertname: RegentHealthFindings, eval_time: 30m}
      - alertname: RegentWritesBlocked
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, code: config-unread, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (config-unread). Run regent health, and check host1."}
          - exp_labels: {job: kafka, code: follower-unreachable, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (follower-unreachable). Run regent health, and check the followers of host1."}
          - exp_labels: {job: kafka, code: leader-fenced, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (leader-fenced). Run regent health, and check host1."}
          - exp_labels: {job: kafka, code: leader-not-ready, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (leader-not-ready). Run regent health, and check host1."}
          - exp_labels: {job: kafka, code: replica-offline, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (replica-offline). Run regent health, and check host1."}
          - exp_labels: {job: kafka, code: writes-lack-time, severity: critical}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentwritesblocked", summary: "Partitions take no writes (writes-lack-time). Run regent health, and check host1."}

  # These codes have a critical alert of their own, or need not stop a write.
  - interval: 1m
    input_series:
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="under-min-isr"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="disk-stalled"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="zookeeper-unreachable"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="leader-damaged"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="invariant-violated"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="replica-tiered"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="topic-id-differs"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="too-few-brokers"}', values: 1x10}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="follower-slow"}', values: 1x10}
    alert_rule_test:
      - {alertname: RegentWritesBlocked, eval_time: 10m}

  # A dead broker raises one alert. Writes wait for it only until it has left the ISRs.
  - interval: 1m
    input_series:
      - {series: 'regent_broker_down{job="kafka",instance="host1",broker="3"}', values: 0x19 1x20}
      - {series: 'regent_broker_down{job="kafka",instance="host2",broker="3"}', values: 0x19 1x20}
      - {series: 'regent_broker_down{job="kafka",instance="host3",broker="3"}', values: 0x19 stale}
      - {series: 'regent_broker_down{job="kafka",instance="host1",broker="1"}', values: 0x40}
      - {series: 'regent_broker_down{job="kafka",instance="host2",broker="1"}', values: 0x40}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="follower-unreachable"}', values: _x20 1 stale}
    alert_rule_test:
      - {alertname: RegentBrokerDown, eval_time: 21m}
      - {alertname: RegentWritesBlocked, eval_time: 22m}
      - {alertname: RegentHealthFindings, eval_time: 22m}
      - alertname: RegentBrokerDown
        eval_time: 22m
        exp_alerts:
          - exp_labels: {job: kafka, broker: "3", severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentbrokerdown", summary: "Broker 3 is down or unreachable, and is not in maintenance. Run regent health to see what to do."}

  # Broker 3 is cut off, and keeps an old view in which it is live and broker 2 is down.
  - interval: 1m
    input_series:
      - {series: 'regent_broker_down{job="kafka",instance="host1",broker="3"}', values: 1x10}
      - {series: 'regent_broker_down{job="kafka",instance="host2",broker="3"}', values: 1x10}
      - {series: 'regent_broker_down{job="kafka",instance="host3",broker="3"}', values: 0x10}
      - {series: 'regent_broker_down{job="kafka",instance="host1",broker="2"}', values: 0x10}
      - {series: 'regent_broker_down{job="kafka",instance="host2",broker="2"}', values: 0x10}
      - {series: 'regent_broker_down{job="kafka",instance="host3",broker="2"}', values: 1x10}
    alert_rule_test:
      - alertname: RegentBrokerDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: kafka, broker: "3", severity: warning}
            exp_annotations: {runbook_url: "docs/guide/runbook.md#regentbrokerdown", summary: "Broker 3 is down or unreachable, and is not in maintenance. Run regent health to see what to do."}

  # A slow rolling restart of the brokers and then of ZooKeeper raises no alert at any time.
  - interval: 1m
    input_series:
      - {series: 'kafka_server_health_findingcount{job="kafka",instance="host1"}', values: 0x4 stale _ 0x13}
      - {series: 'kafka_server_health_findingcount{job="kafka",instance="host2"}', values: 0x6 stale _ 0x11}
      - {series: 'regent_broker_down{job="kafka",instance="host2",broker="1"}', values: 0x4 1 1 stale _ 0x11}
      - {series: 'regent_broker_down{job="kafka",instance="host1",broker="2"}', values: 0x4 stale _ 1 1 0x11}
      - {series: 'regent_broker_down{job="kafka",instance="host1",broker="3"}', values: 0x4 stale _ 0 0 1 1 0x9}
      - {series: 'regent_broker_down{job="kafka",instance="host2",broker="3"}', values: 0x6 stale _ 1 1 0x9}
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="follower-unreachable"}', values: _x5 1 stale}
      - {series: 'regent_health_findings{job="kafka",instance="host1",code="leader-not-ready"}', values: _x7 1 stale}
      - {series: 'regent_health_findings{job="kafka",instance="host2",code="leader-not-ready"}', values: _x9 1 stale}
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host1",server="zk1:2181"}', values: 0x4 stale _ 0x4 1 0x7}
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host1",server="zk2:2181"}', values: 0x4 stale _ 0x5 1 0x6}
      - {series: 'regent_zookeeper_server_down{job="kafka",instance="host1",server="zk3:2181"}', values: 0x4 stale _ 0x6 1 0x5}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 19m}
