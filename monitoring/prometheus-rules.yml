# Alerting rules for one Staffetta cluster that is scraped as job "staffetta". See docs/operate/monitoring.md.
groups:
  - name: staffetta
    rules:
      - alert: StaffettaNodeDown
        expr: up{job="staffetta"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Node is down
          description: A three-node cluster keeps working without one node. Find out why it is down.

      - alert: StaffettaNodeOutsideCluster
        expr: staffetta_cluster_member == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Node is running but outside its cluster
          description: Its log names the nodes that it cannot reach. Check the network between them.

      - alert: StaffettaOverloaded
        expr: sum without (kind) (rate(staffetta_admission_refused_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Node refuses work because of load
          description: Run staffetta node top on it to see which accounts cause the load.

      - alert: StaffettaDiskFull
        expr: staffetta_store_disk_state > 0
        labels:
          severity: critical
        annotations:
          summary: Disk is nearly full
          description: The node defers new mail. Run 'staffetta store reclaim', or add disk space.

      # The value is the predicted time. A day of history is required, because a new node fills quickly at first.
      - alert: StaffettaDiskFullSoon
        expr: |
          time() - staffetta_store_disk_headroom_bytes / deriv(staffetta_store_disk_headroom_bytes[3d])
            and staffetta_store_disk_headroom_bytes > 0
            and staffetta_store_disk_headroom_bytes + deriv(staffetta_store_disk_headroom_bytes[3d]) * 21 * 86400 < 0
            and staffetta_store_disk_headroom_bytes offset 1d
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: The disk will be full within three weeks
          description: >-
            At the rate of the last three days, the node defers mail from {{ $value | humanizeTimestamp | printf "%.10s" }}.
            Add disk space or a node.

      - alert: StaffettaDiskSlow
        expr: staffetta_store_disk_slow > 0 or staffetta_store_disk_latency_seconds > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The node's data disk is slow or hangs
          description: Check the kernel log, the disk's health, and other programs that use it.

      - alert: StaffettaDiskSpaceLow
        expr: disk_free_bytes{job="staffetta"} / disk_total_bytes < 0.1
        labels:
          severity: warning
        annotations:
          summary: Less than 10% of the disk is free
          description: Free some disk space before the node starts to defer mail.

      - alert: StaffettaReplicaUnhealthy
        expr: staffetta_store_replicas_unhealthy > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A replica cannot run
          description: Run 'staffetta status' for the reason.

      - alert: StaffettaDataDamaged
        expr: staffetta_store_replicas_damaged > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: Stored mail is damaged and cannot be repaired
          description: Start any nodes that are down, and run 'staffetta store verify'.

      - alert: StaffettaReplicasDiffer
        expr: staffetta_store_replicas_differing > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Replicas differ and none has a majority
          description: Run 'staffetta store verify' with all nodes up.

      - alert: StaffettaPartitionLeaderless
        expr: staffetta_store_partitions_leaderless > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A partition has no leader
          description: Its mailboxes are unavailable. Run 'staffetta status'.

      - alert: StaffettaLeaderCountWrong
        expr: sum by (site) (staffetta_store_partitions_led) != max by (site) (staffetta_store_partitions)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The number of leaders differs from the number of partitions
          description: Mailboxes may be unavailable. Run 'staffetta status'.

      - alert: StaffettaFollowerLagging
        expr: max(staffetta_store_lag_follower) > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A follower is falling behind
          description: Another node failure could now cause an outage.

      - alert: StaffettaMessagesDeferred
        expr: increase(staffetta_smtp_messages_seconds_count{result="failed"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Senders get temporary errors
          description: The store or a mailbox did not answer.

      - alert: StaffettaDeliverySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(staffetta_smtp_messages_seconds_bucket[5m]))) > 2
        labels:
          severity: warning
        annotations:
          summary: p99 latency of accepting a message is above 2 seconds
          description: Check for a slow disk or network.

      - alert: StaffettaQueueGrowing
        expr: sum(staffetta_relay_queue_messages) > sum(staffetta_relay_queue_messages offset 30m)
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: The outbound queue has been growing for two hours
          description: staffetta_relay_queue_destination_messages shows the destinations.

      - alert: StaffettaQueueStuck
        expr: max(staffetta_relay_queue_oldest_seconds) > 4 * 3600
        labels:
          severity: warning
        annotations:
          summary: An outbound message has been queued for over four hours
          description: staffetta_relay_queue_destination_oldest_seconds shows the destinations.

      # More than 10 per hour, and five times the average of the previous day.
      - alert: StaffettaPolicyBouncesHigh
        expr: |
          sum(rate(staffetta_relay_bounces_total{reason="policy"}[1h])) > 10 / 3600
          and
          sum(rate(staffetta_relay_bounces_total{reason="policy"}[1h]))
            > 5 * (sum(rate(staffetta_relay_bounces_total{reason="policy"}[1d] offset 1h)) or vector(0))
        labels:
          severity: warning
        annotations:
          summary: Unusually many messages bounce for policy reasons
          description: Other servers may be treating your mail as spam. Look for a compromised account.

      - alert: StaffettaSendersHeld
        expr: max(staffetta_abuse_senders{status="held"}) > 0
        labels:
          severity: warning
        annotations:
          summary: Outbound mail of a sender is held
          description: Run 'staffetta held list', then release or discard the mail.

      - alert: StaffettaSendersWarned
        expr: max(staffetta_abuse_senders{status="warned"}) > 0
        labels:
          severity: warning
        annotations:
          summary: A sender looks abusive, and its mail is still being sent
          description: Run 'staffetta held list', then hold the sender or dismiss the warning.

      - alert: StaffettaBounceRateHigh
        expr: >
          sum by (provider, pool) (increase(staffetta_deliverability_recipients_total{event="bounced"}[1h]))
            / sum by (provider, pool) (increase(staffetta_deliverability_recipients_total{event="attempted"}[1h])) > 0.05
          and sum by (provider, pool) (increase(staffetta_deliverability_recipients_total{event="bounced"}[1h])) >= 50
        labels:
          severity: warning
        annotations:
          summary: Over 5% of the mail to a provider bounces
          description: Run 'staffetta deliverability --period hour --sort bounced'.

      - alert: StaffettaComplaintRateHigh
        expr: >
          sum by (provider, pool) (increase(staffetta_deliverability_recipients_total{event="complained"}[1d]))
            / sum by (provider, pool) (increase(staffetta_deliverability_recipients_total{event="sent"}[1d])) > 0.001
          and sum by (provider, pool) (increase(staffetta_deliverability_recipients_total{event="complained"}[1d])) >= 5
        labels:
          severity: warning
        annotations:
          summary: Over 0.1% of the mail to a provider is reported as spam
          description: Run 'staffetta deliverability --sort complained'.

      - alert: StaffettaAddressBlocklisted
        expr: max by (address) (staffetta_sending_address_listings) > 0
        labels:
          severity: critical
        annotations:
          summary: A sending address is on a DNS blocklist
          description: Run 'staffetta sending-addresses' to see the list and its reason.

      - alert: StaffettaReverseDnsWrong
        expr: max by (address) (staffetta_sending_address_reverse_dns_wrong) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The reverse DNS of a sending address is missing or wrong
          description: Run 'staffetta sending-addresses', and have the PTR record corrected.

      - alert: StaffettaPoolUnavailable
        expr: sum by (pool) (staffetta_relay_pool_usable_addresses) == 0
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: An address pool has no usable address
          description: Its mail waits or uses the fallback. Run 'staffetta pool list'.

      - alert: StaffettaArchiveCopiesFailing
        expr: >-
          sum by (result) (increase(staffetta_archive_copies_total{result="failed"}[15m])) > 0
          or sum by (result) (increase(staffetta_archive_copies_total{result="deferred"}[15m])) > 20
        labels:
          severity: warning
        annotations:
          summary: Archive copies cannot be made
          description: The log names the domain and the cause.

      - alert: StaffettaWebhooksFailing
        expr: >
          sum(increase(staffetta_webhook_attempts_total{owner="operator", result="failed"}[1h]))
            > 0.25 * sum(increase(staffetta_webhook_attempts_total{owner="operator"}[1h]))
          and sum(increase(staffetta_webhook_attempts_total{owner="operator", result="failed"}[1h])) >= 3
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Requests to the operator's webhooks fail
          description: Run 'staffetta webhook list'. Events are retried.

      - alert: StaffettaWebhookEventsDropped
        expr: sum by (reason) (increase(staffetta_webhook_dropped_total{owner!="tenant"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: Webhook events were dropped
          description: They will not be retried. Run 'staffetta webhook list'.

      # More than 30 per minute, and five times the average of the previous day.
      - alert: StaffettaFailedLoginsHigh
        expr: |
          sum(rate(staffetta_logins_total{result="wrong"}[5m])) > 0.5
          and
          sum(rate(staffetta_logins_total{result="wrong"}[5m]))
            > 5 * (sum(rate(staffetta_logins_total{result="wrong"}[1d] offset 1h)) or vector(0))
        labels:
          severity: warning
        annotations:
          summary: Unusually many logins fail
          description: This may be a brute-force attack.

      - alert: StaffettaAccountUnderAttack
        expr: max(staffetta_accounts_under_attack) > 0
        labels:
          severity: warning
        annotations:
          summary: An account is targeted by brute-force attempts
          description: The log names the account.

      - alert: StaffettaConnectionsRefused
        expr: increase(staffetta_connections_total{result="refused"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Client connections are refused
          description: listeners.max-connections or another connection limit was reached.

      - alert: StaffettaNotificationsFailing
        expr: increase(staffetta_relay_reports_failed_total[30m]) > 10
        labels:
          severity: warning
        annotations:
          summary: Delivery status notifications cannot be sent
          description: Senders are not told about failed deliveries.

      - alert: StaffettaCertificateExpiring
        expr: >
          staffetta_certificate_expiry_timestamp_seconds - time() < 14 * 86400
          or label_replace(min(staffetta_acme_earliest_expiry_timestamp_seconds), "use", "acme", "", "") - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: A certificate expires within two weeks
          description: The use label says which one. For acme, 'staffetta status' names it.

      - alert: StaffettaCertificateOrdersFailing
        expr: max(staffetta_acme_failing_orders) > 0
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: A certificate cannot be obtained or renewed
          description: Run 'staffetta tls status' to see which one, and the CA's reason.

      - alert: StaffettaSettingsDiffer
        expr: max(staffetta_settings_differing) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Nodes differ in settings that should be the same
          description: Run 'staffetta status' to see the settings and each node's value.

      - alert: StaffettaSecretRotationUnfinished
        expr: staffetta_secrets_rotating == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: A previous cluster key or token is still accepted
          description: Run 'staffetta secrets status' to see which node lacks the new files.

      - alert: StaffettaClockWrong
        expr: staffetta_clock_offset_seconds != 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The clock has jumped or differs from the other nodes, so expiry is delayed
          description: Correct the clock, or run 'staffetta node confirm-clock' if it is right.

      - alert: StaffettaBackupTooOld
        expr: >
          time() - max by (job) (staffetta_backup_last_success_timestamp_seconds)
            > 2 * max by (job) (staffetta_backup_interval_seconds > 0)
          or (time() - max by (job) (staffetta_backup_last_success_timestamp_seconds > 0) > 8 * 86400
            unless on (job) staffetta_backup_interval_seconds > 0)
          or max by (job) (staffetta_backup_last_success_timestamp_seconds) - time() > 3600
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The last complete backup is too old
          description: Check the nodes' logs and 'staffetta backup list'.

      - alert: StaffettaContinuousBackupBehind
        # Every node reports the whole cluster. One that is cut off overstates the lag, hence the minimum.
        expr: >
          min by (job) (staffetta_backup_continuous_lag_seconds)
            > clamp_min(3 * max by (job) (staffetta_backup_continuous_interval_seconds), 60)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Continuous backup is behind, so a disaster would lose more mail
          description: Run 'staffetta status' for the partitions and the cause.

      - alert: StaffettaSiteStopped
        expr: max by (site) (staffetta_site_role{role="stopped"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A site has stopped serving mail, and is no standby yet
          description: Another site has taken over, or a switch is stuck. Run 'staffetta standby status' on it.

      - alert: StaffettaStandbyBehind
        # Each node reports the partitions that it leads.
        expr: max by (site) (staffetta_standby_lag_seconds) > max by (site) (staffetta_standby_lag_limit_seconds)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The standby is behind, so a promotion would lose more mail
          description: Run 'staffetta standby status' on the standby, and 'staffetta status' on the primary.

      - alert: StaffettaStandbyStuck
        expr: sum by (site) (staffetta_standby_stuck_partitions) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Partitions of the standby cannot follow the primary
          description: Run 'staffetta standby status' on the standby for the cause.

      - alert: StaffettaStandbyDrillFailed
        # A site that has become the primary keeps its last result, and can run no other drill.
        expr: >-
          max by (site) (
            staffetta_standby_last_drill_passed == 0
            unless on (instance) staffetta_site_role{role="primary"} == 1
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The last drill failed, so the standby might not serve after a promotion
          description: Run 'staffetta standby drill' on the standby, and fix the checks that fail.

      - alert: StaffettaDomainDnsProblems
        # Only the cluster's own hosts. If the hosted domains are yours too, remove the selector.
        expr: max by (domain) (staffetta_domain_dns_problems{scope!="domain"}) > 0
        labels:
          severity: warning
        annotations:
          summary: Required DNS records are missing or incorrect
          description: Run 'staffetta domain check' for any hosted domain.

      - alert: StaffettaTaskSetAside
        expr: max by (name) (staffetta_job_tasks_set_aside) > 0
        labels:
          severity: warning
        annotations:
          summary: A background job has set a failing task aside
          description: Run 'staffetta job list'.

      - alert: StaffettaJobPaused
        expr: max by (name) (staffetta_job_paused) > 0
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: A background job has been paused for a day
          description: Run 'staffetta job resume' unless it must stay paused.

      - alert: StaffettaEncryptionProblem
        expr: staffetta_encryption_problems > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a problem with its master key or secrets"
          description: It may be unable to start again. Run 'staffetta encryption status' before any restart.

      - alert: StaffettaErasureOverdue
        expr: max(staffetta_erasure_deadline_timestamp_seconds > 0) < time()
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Purged data may still be on a disk after its deadline
          description: Run 'staffetta status', which names the node.

      - alert: StaffettaUpgradeFinalizesSoon
        expr: max(staffetta_upgrade_due_timestamp_seconds > 0) - time() < 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The upgrade finalizes itself within a day
          description: Run 'staffetta upgrade hold' if you may still want to roll back.

      - alert: StaffettaMemoryBudgetNearlyFull
        expr: staffetta_memory_pinned_bytes / staffetta_memory_budget_bytes > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Clients and tasks hold over 90% of the memory budget
          description: Increase STAFFETTA_HEAP, or add nodes.

      - alert: StaffettaMemoryRefusals
        expr: increase(staffetta_memory_refused_tasks_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: Requests were refused for lack of memory
          description: Increase STAFFETTA_HEAP.

      - alert: StaffettaTextExtractorFailing
        expr: staffetta_search_extractor_failing == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The text of new attachments is not extracted
          description: See the node's log. Restart the node if Java was updated.

      - alert: StaffettaHeapNearlyFull
        expr: jvm_memory_used_bytes{job="staffetta", id=~".*(Old|Tenured).*"} / jvm_memory_max_bytes > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The Java heap is over 90% full
          description: Increase STAFFETTA_HEAP.
