# Run with: promtool test rules monitoring/prometheus-rules-test.yml
rule_files:
  - prometheus-rules.yml

tests:
  - interval: 1m
    input_series:
      - series: 'up{instance="n1",job="staffetta"}'
        values: 0x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaNodeDown
        exp_alerts:
          - exp_labels: { severity: critical, instance: n1, job: staffetta }
            exp_annotations:
              summary: Node is down
              description: A three-node cluster keeps working without one node. Find out why it is down.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_disk_state{instance="n1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, instance: n1 }
            exp_annotations:
              summary: Disk is nearly full
              description: The node defers new mail. Run 'staffetta store reclaim', or add disk space.

  # Only n1 alerts: n2 has 40 days left, n3 is steady, n4 gains space, n5 is full already, and n6 is new.
  - interval: 5m
    input_series:
      - series: 'staffetta_store_disk_headroom_bytes{instance="n1",disk="data"}'
        values: 3024-1x320
      - series: 'staffetta_store_disk_headroom_bytes{instance="n2",disk="data"}'
        values: 11840-1x320
      - series: 'staffetta_store_disk_headroom_bytes{instance="n3",disk="data"}'
        values: 10x320
      - series: 'staffetta_store_disk_headroom_bytes{instance="n4",disk="data"}'
        values: 10+1x320
      - series: 'staffetta_store_disk_headroom_bytes{instance="n5",disk="data"}'
        values: 100-1x320
      - series: 'staffetta_store_disk_headroom_bytes{instance="n6",disk="data"}'
        values: _x200 3024-10x120
    alert_rule_test:
      - eval_time: 26h30m
        alertname: StaffettaDiskFullSoon
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1, disk: data }
            exp_annotations:
              summary: The disk will be full within three weeks
              description: At the rate of the last three days, the node defers mail from 1970-01-11. Add disk space or a node.

  - interval: 1m
    input_series:
      - series: 'disk_free_bytes{instance="n1",job="staffetta"}'
        values: 9x180
      - series: 'disk_total_bytes{instance="n1",job="staffetta"}'
        values: 100x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaDiskSpaceLow
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1, job: staffetta }
            exp_annotations:
              summary: Less than 10% of the disk is free
              description: Free some disk space before the node starts to defer mail.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_replicas_unhealthy{instance="n1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaReplicaUnhealthy
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: A replica cannot run
              description: Run 'staffetta status' for the reason.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_replicas_differing{instance="n1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaReplicasDiffer
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: Replicas differ and none has a majority
              description: Run 'staffetta store verify' with all nodes up.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_replicas_damaged{instance="n1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaDataDamaged
        exp_alerts:
          - exp_labels: { severity: critical, instance: n1 }
            exp_annotations:
              summary: Stored mail is damaged and cannot be repaired
              description: Start any nodes that are down, and run 'staffetta store verify'.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_partitions_leaderless{instance="n1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaPartitionLeaderless
        exp_alerts:
          - exp_labels: { severity: critical, instance: n1 }
            exp_annotations:
              summary: A partition has no leader
              description: Its mailboxes are unavailable. Run 'staffetta status'.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_partitions_led{instance="n1"}'
        values: 6x180
      - series: 'staffetta_store_partitions{instance="n1"}'
        values: 9x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaLeaderCountWrong
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The number of leaders differs from the number of partitions
              description: Mailboxes may be unavailable. Run 'staffetta status'.

  - interval: 1m
    input_series:
      - series: 'staffetta_store_lag_follower{instance="n1"}'
        values: 10001x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaFollowerLagging
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A follower is falling behind
              description: Another node failure could now cause an outage.

  - interval: 1m
    input_series:
      - series: 'staffetta_smtp_messages_seconds_count{instance="n1",result="failed"}'
        values: 0+1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaMessagesDeferred
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1, result: failed }
            exp_annotations:
              summary: Senders get temporary errors
              description: The store or a mailbox did not answer.

  - interval: 1m
    input_series:
      - series: 'staffetta_smtp_messages_seconds_bucket{instance="n1",le="1.0"}'
        values: 0+5x180
      - series: 'staffetta_smtp_messages_seconds_bucket{instance="n1",le="5.0"}'
        values: 0+10x180
      - series: 'staffetta_smtp_messages_seconds_bucket{instance="n1",le="+Inf"}'
        values: 0+10x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaDeliverySlow
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: p99 latency of accepting a message is above 2 seconds
              description: Check for a slow disk or network.

  - interval: 1m
    input_series:
      - series: 'staffetta_relay_queue_messages{instance="n1"}'
        values: 0+5x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaQueueGrowing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The outbound queue has been growing for two hours
              description: staffetta_relay_queue_destination_messages shows the destinations.

  - interval: 1m
    input_series:
      - series: 'staffetta_relay_queue_oldest_seconds{instance="n1"}'
        values: 14401x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaQueueStuck
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: An outbound message has been queued for over four hours
              description: staffetta_relay_queue_destination_oldest_seconds shows the destinations.

  - interval: 1m
    input_series:
      - series: 'staffetta_relay_bounces_total{instance="n1",reason="policy"}'
        values: 0x120 1+1x59
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaPolicyBouncesHigh
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Unusually many messages bounce for policy reasons
              description: Other servers may be treating your mail as spam. Look for a compromised account.

  - interval: 1m
    input_series:
      - series: 'staffetta_logins_total{instance="n1",result="wrong"}'
        values: 0x170 60+60x9
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaFailedLoginsHigh
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Unusually many logins fail
              description: This may be a brute-force attack.

  - interval: 1m
    input_series:
      - series: 'staffetta_accounts_under_attack{instance="n1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaAccountUnderAttack
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: An account is targeted by brute-force attempts
              description: The log names the account.

  - interval: 1m
    input_series:
      - series: 'staffetta_connections_total{instance="n1",result="refused"}'
        values: 0+1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaConnectionsRefused
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1, result: refused }
            exp_annotations:
              summary: Client connections are refused
              description: listeners.max-connections or another connection limit was reached.

  - interval: 1m
    input_series:
      - series: 'staffetta_relay_reports_failed_total{instance="n1"}'
        values: 0+1x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaNotificationsFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: Delivery status notifications cannot be sent
              description: Senders are not told about failed deliveries.

  - interval: 1m
    input_series:
      - series: 'staffetta_certificate_expiry_timestamp_seconds{instance="n1",use="mail"}'
        values: 864000x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1, use: mail }
            exp_annotations:
              summary: A certificate expires within two weeks
              description: The use label says which one. For acme, 'staffetta status' names it.

  - interval: 1m
    input_series:
      - series: 'staffetta_acme_earliest_expiry_timestamp_seconds{instance="n1"}'
        values: 864000x180
      - series: 'staffetta_acme_earliest_expiry_timestamp_seconds{instance="n2"}'
        values: NaN+0x180
      - series: 'staffetta_acme_failing_orders{instance="n1"}'
        values: 2x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, use: acme }
            exp_annotations:
              summary: A certificate expires within two weeks
              description: The use label says which one. For acme, 'staffetta status' names it.
      - eval_time: 1h
        alertname: StaffettaCertificateOrdersFailing
      - eval_time: 3h
        alertname: StaffettaCertificateOrdersFailing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A certificate cannot be obtained or renewed
              description: Run 'staffetta tls status' to see which one, and the CA's reason.

  - interval: 1m
    input_series:
      - series: 'staffetta_domain_dns_problems{instance="n1",domain="example.com"}'
        values: 2x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaDomainDnsProblems
        exp_alerts:
          - exp_labels: { severity: warning, domain: example.com }
            exp_annotations:
              summary: Required DNS records are missing or incorrect
              description: Run 'staffetta domain check' for any hosted domain.

  - interval: 1m
    input_series:
      - series: 'staffetta_memory_pinned_bytes{instance="n1"}'
        values: 95x180
      - series: 'staffetta_memory_budget_bytes{instance="n1"}'
        values: 100x180
      - series: 'staffetta_memory_pinned_bytes{instance="n2"}'
        values: 80x180
      - series: 'staffetta_memory_budget_bytes{instance="n2"}'
        values: 100x180
      - series: 'staffetta_memory_refused_tasks_total{instance="n1"}'
        values: 0+1x180
      - series: 'staffetta_memory_refused_tasks_total{instance="n2"}'
        values: 5x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaMemoryBudgetNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: Clients and tasks hold over 90% of the memory budget
              description: Increase STAFFETTA_HEAP, or add nodes.
      - eval_time: 3h
        alertname: StaffettaMemoryRefusals
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: Requests were refused for lack of memory
              description: Increase STAFFETTA_HEAP.

  - interval: 1m
    input_series:
      - series: 'staffetta_search_extractor_failing{instance="n1"}'
        values: 1x180
      - series: 'staffetta_search_extractor_failing{instance="n2"}'
        values: 0x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaTextExtractorFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: The text of new attachments is not extracted
              description: See the node's log. Restart the node if Java was updated.

  - interval: 1m
    input_series:
      - series: 'jvm_memory_used_bytes{instance="n1",job="staffetta",id="G1 Old Gen"}'
        values: 95x180
      - series: 'jvm_memory_max_bytes{instance="n1",job="staffetta",id="G1 Old Gen"}'
        values: 100x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaHeapNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1, job: staffetta, id: G1 Old Gen }
            exp_annotations:
              summary: The Java heap is over 90% full
              description: Increase STAFFETTA_HEAP.

  - interval: 1m
    input_series:
      - series: 'staffetta_job_tasks_set_aside{instance="n1",name="expiry"}'
        values: 0x10 1x10
      - series: 'staffetta_job_paused{instance="n1",name="scrub"}'
        values: 1x1600
    alert_rule_test:
      - eval_time: 5m
        alertname: StaffettaTaskSetAside
        exp_alerts: []
      - eval_time: 15m
        alertname: StaffettaTaskSetAside
        exp_alerts:
          - exp_labels: { severity: warning, name: expiry }
            exp_annotations:
              summary: A background job has set a failing task aside
              description: Run 'staffetta job list'.
      - eval_time: 23h
        alertname: StaffettaJobPaused
        exp_alerts: []
      - eval_time: 25h
        alertname: StaffettaJobPaused
        exp_alerts:
          - exp_labels: { severity: warning, name: scrub }
            exp_annotations:
              summary: A background job has been paused for a day
              description: Run 'staffetta job resume' unless it must stay paused.

  - interval: 1m
    input_series:
      - series: 'staffetta_site_role{instance="n1",site="rome",role="stopped"}'
        values: 1x20
      - series: 'staffetta_site_role{instance="n2",site="oslo",role="stopped"}'
        values: 0x20
      - series: 'staffetta_store_partitions_led{instance="n1",site="rome"}'
        values: 4x20
      - series: 'staffetta_store_partitions{instance="n1",site="rome"}'
        values: 4x20
      - series: 'staffetta_store_partitions_led{instance="n2",site="oslo"}'
        values: 4x20
      - series: 'staffetta_store_partitions{instance="n2",site="oslo"}'
        values: 4x20
    alert_rule_test:
      - eval_time: 2m
        alertname: StaffettaSiteStopped
        exp_alerts: []
      - eval_time: 10m
        alertname: StaffettaSiteStopped
        exp_alerts:
          - exp_labels: { severity: critical, site: rome }
            exp_annotations:
              summary: A site has stopped serving mail, and is no standby yet
              description: Another site has taken over, or a switch is stuck. Run 'staffetta standby status' on it.
      - eval_time: 10m
        alertname: StaffettaLeaderCountWrong
        exp_alerts: []

  - interval: 1m
    input_series:
      - series: 'staffetta_encryption_problems{instance="n1"}'
        values: 0x9 1x20
    alert_rule_test:
      - eval_time: 15m
        alertname: StaffettaEncryptionProblem
        exp_alerts: []
      - eval_time: 25m
        alertname: StaffettaEncryptionProblem
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: n1 has a problem with its master key or secrets
              description: It may be unable to start again. Run 'staffetta encryption status' before any restart.

  - interval: 1m
    input_series:
      - series: 'staffetta_erasure_deadline_timestamp_seconds{instance="n1"}'
        values: 3600x120
      - series: 'staffetta_erasure_deadline_timestamp_seconds{instance="n2"}'
        values: 0x120
    alert_rule_test:
      - eval_time: 55m
        alertname: StaffettaErasureOverdue
        exp_alerts: []
      - eval_time: 75m
        alertname: StaffettaErasureOverdue
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Purged data may still be on a disk after its deadline
              description: Run 'staffetta status', which names the node.

  - interval: 1m
    input_series:
      - series: 'staffetta_upgrade_due_timestamp_seconds{instance="n1"}'
        values: 93600x180
    alert_rule_test:
      - eval_time: 1h
        alertname: StaffettaUpgradeFinalizesSoon
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaUpgradeFinalizesSoon
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The upgrade finalizes itself within a day
              description: Run 'staffetta upgrade hold' if you may still want to roll back.

  - interval: 1m
    input_series:
      - series: 'staffetta_settings_differing{instance="n1",job="staffetta"}'
        values: 2x120
      - series: 'staffetta_secrets_rotating{instance="n1",job="staffetta"}'
        values: 1x120
    alert_rule_test:
      - eval_time: 30m
        alertname: StaffettaSettingsDiffer
        exp_alerts: []
      - eval_time: 90m
        alertname: StaffettaSettingsDiffer
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Nodes differ in settings that should be the same
              description: Run 'staffetta status' to see the settings and each node's value.
      - eval_time: 90m
        alertname: StaffettaSecretRotationUnfinished
        exp_alerts:
          - exp_labels: { severity: warning, job: staffetta, instance: n1 }
            exp_annotations:
              summary: A previous cluster key or token is still accepted
              description: Run 'staffetta secrets status' to see which node lacks the new files.

  # A healthy cluster with only brief problems fires no alert.
  - interval: 1m
    input_series:
      - series: 'up{instance="n1",job="staffetta"}'
        values: 1x180
      - series: 'staffetta_store_disk_state{instance="n1"}'
        values: 0x180
      - series: 'disk_free_bytes{instance="n1",job="staffetta"}'
        values: 11x180
      - series: 'disk_total_bytes{instance="n1",job="staffetta"}'
        values: 100x180
      - series: 'staffetta_store_replicas_unhealthy{instance="n1"}'
        values: 0x174 1x5
      - series: 'staffetta_store_partitions_leaderless{instance="n1"}'
        values: 0x180
      - series: 'staffetta_store_partitions_led{instance="n1"}'
        values: 9x180
      - series: 'staffetta_store_partitions{instance="n1"}'
        values: 9x180
      - series: 'staffetta_store_lag_follower{instance="n1"}'
        values: 500x180
      - series: 'staffetta_smtp_messages_seconds_count{instance="n1",result="failed"}'
        values: 5x180
      - series: 'staffetta_smtp_messages_seconds_bucket{instance="n1",le="1.0"}'
        values: 0+10x180
      - series: 'staffetta_smtp_messages_seconds_bucket{instance="n1",le="5.0"}'
        values: 0+10x180
      - series: 'staffetta_smtp_messages_seconds_bucket{instance="n1",le="+Inf"}'
        values: 0+10x180
      - series: 'staffetta_relay_queue_messages{instance="n1"}'
        values: 50x180
      - series: 'staffetta_relay_queue_oldest_seconds{instance="n1"}'
        values: 600x180
      - series: 'staffetta_relay_bounces_total{instance="n1",reason="policy"}'
        values: 0x120 1x59
      - series: 'staffetta_logins_total{instance="n1",result="wrong"}'
        values: 0+1x180
      - series: 'staffetta_accounts_under_attack{instance="n1"}'
        values: 0x180
      - series: 'staffetta_connections_total{instance="n1",result="refused"}'
        values: 5x180
      - series: 'staffetta_relay_reports_failed_total{instance="n1"}'
        values: 5x180
      - series: 'staffetta_certificate_expiry_timestamp_seconds{instance="n1",use="mail"}'
        values: 8640000x180
      - series: 'staffetta_acme_earliest_expiry_timestamp_seconds{instance="n1"}'
        values: NaN+0x60 8640000x120
      - series: 'staffetta_acme_failing_orders{instance="n1"}'
        values: 0x90 1x90
      - series: 'staffetta_domain_dns_problems{instance="n1",domain="example.com"}'
        values: 2x60 stale
      - series: 'jvm_memory_used_bytes{instance="n1",job="staffetta",id="G1 Old Gen"}'
        values: 50x180
      - series: 'jvm_memory_max_bytes{instance="n1",job="staffetta",id="G1 Old Gen"}'
        values: 100x180
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3h
        exp_samples: []

  - interval: 1m
    input_series:
      - series: 'staffetta_backup_last_success_timestamp_seconds{instance="n1",job="staffetta"}'
        values: 60x240
      - series: 'staffetta_backup_interval_seconds{instance="n1",job="staffetta"}'
        values: 3600x240
    alert_rule_test:
      - eval_time: 2h
        alertname: StaffettaBackupTooOld
        exp_alerts: []
      - eval_time: 4h
        alertname: StaffettaBackupTooOld
        exp_alerts:
          - exp_labels: { severity: warning, job: staffetta }
            exp_annotations:
              summary: The last complete backup is too old
              description: Check the nodes' logs and 'staffetta backup list'.

  - interval: 1m
    input_series:
      - series: 'staffetta_backup_last_success_timestamp_seconds{instance="n1",job="staffetta"}'
        values: 2592000x120
      - series: 'staffetta_clock_offset_seconds{instance="n1",job="staffetta"}'
        values: 0x10 2592000x10 0x100
    alert_rule_test:
      - eval_time: 20m
        alertname: StaffettaClockWrong
        exp_alerts:
          - exp_labels: { severity: warning, job: staffetta, instance: n1 }
            exp_annotations:
              summary: The clock has jumped or differs from the other nodes, so expiry is delayed
              description: Correct the clock, or run 'staffetta node confirm-clock' if it is right.
      - eval_time: 2h
        alertname: StaffettaClockWrong
        exp_alerts: []
      - eval_time: 2h
        alertname: StaffettaBackupTooOld
        exp_alerts:
          - exp_labels: { severity: warning, job: staffetta }
            exp_annotations:
              summary: The last complete backup is too old
              description: Check the nodes' logs and 'staffetta backup list'.

  - interval: 1m
    input_series:
      - series: 'staffetta_backup_continuous_lag_seconds{instance="n1",job="staffetta"}'
        values: 12x10 72+60x20
      - series: 'staffetta_backup_continuous_lag_seconds{instance="n2",job="staffetta"}'
        values: 12+60x30
      - series: 'staffetta_backup_continuous_interval_seconds{instance="n1",job="staffetta"}'
        values: 10x30
    alert_rule_test:
      - eval_time: 10m
        alertname: StaffettaContinuousBackupBehind
        exp_alerts: []
      - eval_time: 20m
        alertname: StaffettaContinuousBackupBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: staffetta }
            exp_annotations:
              summary: Continuous backup is behind, so a disaster would lose more mail
              description: Run 'staffetta status' for the partitions and the cause.

  - interval: 1m
    input_series:
      - series: 'staffetta_standby_lag_seconds{instance="s1",site="west"}'
        values: 15x30
      - series: 'staffetta_standby_lag_seconds{instance="s2",site="west"}'
        values: 15x10 75+60x20
      - series: 'staffetta_standby_lag_limit_seconds{instance="s1",site="west"}'
        values: 120x30
      - series: 'staffetta_standby_stuck_partitions{instance="s1",site="west"}'
        values: 0x4 2x2 0x12 2x10
    alert_rule_test:
      - eval_time: 15m
        alertname: StaffettaStandbyBehind
        exp_alerts: []
      - eval_time: 20m
        alertname: StaffettaStandbyBehind
        exp_alerts:
          - exp_labels: { severity: warning, site: west }
            exp_annotations:
              summary: The standby is behind, so a promotion would lose more mail
              description: Run 'staffetta standby status' on the standby, and 'staffetta status' on the primary.
      - eval_time: 7m
        alertname: StaffettaStandbyStuck
        exp_alerts: []
      - eval_time: 28m
        alertname: StaffettaStandbyStuck
        exp_alerts:
          - exp_labels: { severity: warning, site: west }
            exp_annotations:
              summary: Partitions of the standby cannot follow the primary
              description: Run 'staffetta standby status' on the standby for the cause.

  - interval: 1m
    input_series:
      - series: 'staffetta_standby_last_drill_passed{instance="s1",site="west"}'
        values: 1x9 0x9 1x10
      - series: 'staffetta_site_role{instance="s1",site="west",role="primary"}'
        values: 0x30
      - series: 'staffetta_standby_last_drill_passed{instance="p1",site="east"}'
        values: 0x30
      - series: 'staffetta_site_role{instance="p1",site="east",role="primary"}'
        values: 1x30
    alert_rule_test:
      - eval_time: 9m
        alertname: StaffettaStandbyDrillFailed
        exp_alerts: []
      - eval_time: 17m
        alertname: StaffettaStandbyDrillFailed
        exp_alerts:
          - exp_labels: { severity: warning, site: west }
            exp_annotations:
              summary: The last drill failed, so the standby might not serve after a promotion
              description: Run 'staffetta standby drill' on the standby, and fix the checks that fail.
      - eval_time: 22m
        alertname: StaffettaStandbyDrillFailed
        exp_alerts: []

  - interval: 1m
    input_series:
      - series: 'staffetta_store_disk_slow{instance="n1"}'
        values: 0x5 1x5
      - series: 'staffetta_store_disk_latency_seconds{instance="n1"}'
        values: 0.002x5 0.5x5
    alert_rule_test:
      - eval_time: 5m
        alertname: StaffettaDiskSlow
        exp_alerts: []
      - eval_time: 9m
        alertname: StaffettaDiskSlow
        exp_alerts:
          - exp_labels: { severity: critical, instance: n1 }
            exp_annotations:
              summary: The node's data disk is slow or hangs
              description: Check the kernel log, the disk's health, and other programs that use it.

  - interval: 1m
    input_series:
      - series: 'staffetta_cluster_member{instance="n1"}'
        values: 0x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaNodeOutsideCluster
        exp_alerts:
          - exp_labels: { severity: critical, instance: n1 }
            exp_annotations:
              summary: Node is running but outside its cluster
              description: Its log names the nodes that it cannot reach. Check the network between them.

  - interval: 1m
    input_series:
      - series: 'staffetta_admission_refused_total{instance="n1",kind="write"}'
        values: 0+10x180
    alert_rule_test:
      - eval_time: 3h
        alertname: StaffettaOverloaded
        exp_alerts:
          - exp_labels: { severity: warning, instance: n1 }
            exp_annotations:
              summary: Node refuses work because of load
              description: Run staffetta node top on it to see which accounts cause the load.

  - interval: 1m
    input_series:
      - series: 'staffetta_abuse_senders{instance="n1",status="held"}'
        values: 0x60 1x120
      - series: 'staffetta_abuse_senders{instance="n1",status="warned"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaSendersHeld
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaSendersHeld
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Outbound mail of a sender is held
              description: Run 'staffetta held list', then release or discard the mail.

  - interval: 1m
    input_series:
      - series: 'staffetta_abuse_senders{instance="n1",status="warned"}'
        values: 0x60 1x120
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaSendersWarned
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaSendersWarned
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A sender looks abusive, and its mail is still being sent
              description: Run 'staffetta held list', then hold the sender or dismiss the warning.

  - interval: 1m
    input_series:
      - series: 'staffetta_deliverability_recipients_total{provider="google",pool="bulk",event="attempted"}'
        values: 0+100x180
      - series: 'staffetta_deliverability_recipients_total{provider="google",pool="bulk",event="bounced"}'
        values: 0+2x60 130+10x120
      - series: 'staffetta_deliverability_recipients_total{provider="yahoo",pool="bulk",event="attempted"}'
        values: 0+0.5x180
      - series: 'staffetta_deliverability_recipients_total{provider="yahoo",pool="bulk",event="bounced"}'
        values: 0+0.5x180
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaBounceRateHigh
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaBounceRateHigh
        exp_alerts:
          - exp_labels: { severity: warning, provider: google, pool: bulk }
            exp_annotations:
              summary: Over 5% of the mail to a provider bounces
              description: Run 'staffetta deliverability --period hour --sort bounced'.

  - interval: 1m
    input_series:
      - series: 'staffetta_deliverability_recipients_total{provider="yahoo",pool="bulk",event="sent"}'
        values: 0+2000x180
      - series: 'staffetta_deliverability_recipients_total{provider="yahoo",pool="bulk",event="complained"}'
        values: 0+1x60 65+5x120
      - series: 'staffetta_deliverability_recipients_total{provider="other",pool="bulk",event="sent"}'
        values: 0+1x180
      - series: 'staffetta_deliverability_recipients_total{provider="other",pool="bulk",event="complained"}'
        values: 0x60 1x120
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaComplaintRateHigh
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaComplaintRateHigh
        exp_alerts:
          - exp_labels: { severity: warning, provider: yahoo, pool: bulk }
            exp_annotations:
              summary: Over 0.1% of the mail to a provider is reported as spam
              description: Run 'staffetta deliverability --sort complained'.

  - interval: 1m
    input_series:
      - series: 'staffetta_sending_address_listings{instance="n1",address="192.0.2.1"}'
        values: 0x60 1x120
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaAddressBlocklisted
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaAddressBlocklisted
        exp_alerts:
          - exp_labels: { severity: critical, address: 192.0.2.1 }
            exp_annotations:
              summary: A sending address is on a DNS blocklist
              description: Run 'staffetta sending-addresses' to see the list and its reason.

  - interval: 1m
    input_series:
      - series: 'staffetta_sending_address_reverse_dns_wrong{instance="n1",address="192.0.2.1"}'
        values: 1x180
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaReverseDnsWrong
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaReverseDnsWrong
        exp_alerts:
          - exp_labels: { severity: warning, address: 192.0.2.1 }
            exp_annotations:
              summary: The reverse DNS of a sending address is missing or wrong
              description: Run 'staffetta sending-addresses', and have the PTR record corrected.

  - interval: 1m
    input_series:
      - series: 'staffetta_relay_pool_usable_addresses{instance="n1",pool="bulk"}'
        values: 0x180
      - series: 'staffetta_relay_pool_usable_addresses{instance="n2",pool="bulk"}'
        values: 1x44 0x9 1x30 stale
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaPoolUnavailable
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaPoolUnavailable
        exp_alerts:
          - exp_labels: { severity: critical, pool: bulk }
            exp_annotations:
              summary: An address pool has no usable address
              description: Its mail waits or uses the fallback. Run 'staffetta pool list'.

  - interval: 1m
    input_series:
      - series: 'staffetta_webhook_attempts_total{owner="operator",result="failed"}'
        values: 0x60 0+1x120
      - series: 'staffetta_webhook_attempts_total{owner="operator",result="delivered"}'
        values: 0+1x180
      - series: 'staffetta_webhook_attempts_total{owner="tenant",result="failed"}'
        values: 0+9x180
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaWebhooksFailing
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaWebhooksFailing
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Requests to the operator's webhooks fail
              description: Run 'staffetta webhook list'. Events are retried.

  - interval: 1m
    input_series:
      - series: 'staffetta_webhook_dropped_total{owner="operator",reason="expired"}'
        values: 0x150 1x30
      - series: 'staffetta_webhook_dropped_total{owner="tenant",reason="backlog"}'
        values: 0+1x180
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaWebhookEventsDropped
        exp_alerts: []
      - eval_time: 3h
        alertname: StaffettaWebhookEventsDropped
        exp_alerts:
          - exp_labels: { severity: warning, reason: expired }
            exp_annotations:
              summary: Webhook events were dropped
              description: They will not be retried. Run 'staffetta webhook list'.

  - interval: 1m
    input_series:
      - series: 'staffetta_archive_copies_total{result="deferred"}'
        values: 0+1x60 65+5x60
    alert_rule_test:
      - eval_time: 50m
        alertname: StaffettaArchiveCopiesFailing
        exp_alerts: []
      - eval_time: 90m
        alertname: StaffettaArchiveCopiesFailing
        exp_alerts:
          - exp_labels: { severity: warning, result: deferred }
            exp_annotations:
              summary: Archive copies cannot be made
              description: The log names the domain and the cause.
