# Alerts for hearsay. They expect one Prometheus job for each cluster.
groups:
  - name: hearsay
    rules:
      - alert: HearsayMemberFailed
        expr: max by (job) (increase(hearsay_failures_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A member has gone without leaving: `hearsay why NAME` says why. Only if you have seen on its host that it has stopped for good, run `hearsay remove NAME` at any member."
      # A process that has called `leave()` may still be scraped while it finishes its work.
      - alert: HearsaySplit
        expr: >
          (hearsay_members_alive unless hearsay_leaving == 1)
          < on (job) group_left count by (job) (hearsay_members_alive unless hearsay_leaving == 1)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "This member sees fewer members than Prometheus does: run `hearsay doctor`."
      - alert: HearsayOverloaded
        expr: avg_over_time(hearsay_health_score[2m]) > 2 and hearsay_members_alive > 1 unless hearsay_leaving == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "This process or its network is overloaded: check loop lag and packet loss."
      - alert: HearsayRequestsFail
        expr: rate(hearsay_request_errors_total[5m]) > 0.05 * rate(hearsay_requests_total[5m])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than 5 % of requests fail: the metrics by name say which."
      - alert: HearsayMessagesFail
        expr: rate(hearsay_topic_errors_total[5m]) > 0.05 * rate(hearsay_topic_published_total[5m])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "More than 5 % of messages miss a subscriber: the metrics by name say which."
      # Rare errors stay below the limit, and a burst is over before the ten minutes.
      - alert: HearsayFaultLasts
        expr: max by (job, fault) (increase(hearsay_faults_total[5m])) > 2.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The fault `{{ $labels.fault }}` goes on: `hearsay doctor` names the member, the subject and the next step."
      # Under contention the holder changes, and a standby that waits without a limit has no timeouts.
      - alert: HearsayLockStuck
        expr: >
          max by (job, name) (hearsay_lock_held_by_name_seconds) > 300
          and max by (job, name) (max_over_time(hearsay_lock_calls_timed_out_by_name[5m])) > 0
        for: 7m
        labels: { severity: warning }
        annotations:
          summary: "The lock {{ $labels.name }} stays held, and other calls time out: `hearsay doctor` names the holder. If it hangs, restart it."
      # `increase` misses an error before the first scrape, so a new series above zero counts too.
      - alert: HearsayJobFailed
        expr: >
          increase(hearsay_job_errors_total[10m]) > 0
          or (hearsay_job_errors_total > 0 unless last_over_time(hearsay_job_errors_total[1h] offset 10m))
        labels: { severity: warning }
        annotations:
          summary: "A job has thrown an error: the metrics by name say which."
      - alert: HearsayLeaseLost
        expr: >
          increase(hearsay_leases_lost_total[10m]) > 0
          or (hearsay_leases_lost_total > 0 unless last_over_time(hearsay_leases_lost_total[1h] offset 10m))
        labels: { severity: warning }
        annotations:
          summary: "A job or lock has lost its key while it ran, so it may have run twice: the log names it."
      # A deployment may end the process that counts a loss before its next scrape. The gauge outlasts it.
      - alert: HearsayJobLost
        expr: >
          max by (job) (max_over_time(hearsay_jobs_recently_lost[6m])) > 0
          or max by (job) (increase(hearsay_jobs_lost_total[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A scheduled run was cut off: the log names the job. Its process may still finish it, so check `hearsay jobs` before you run it by hand."
      # A name or function in `join` settles a lost host within two minutes.
      - alert: HearsayCouncilBlocked
        expr: hearsay_council_blocked == 1 unless ignoring (cause) hearsay_leaving == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: >-
            Locks and jobs wait, because the council cannot decide:
            {{ if eq $labels.cause "absent" }}voters have fallen silent. `hearsay doctor` at this member names them.
            Only if you have seen on their hosts that they have stopped for good, run `hearsay remove NAME...` here.
            {{- else if eq $labels.cause "outdated" }}a member runs another release, so complete the upgrade.
            {{- else }}`hearsay doctor` at this member explains the cause `{{ $labels.cause }}`.{{ end }}
      - alert: HearsayNoQuorum
        expr: hearsay_jobs_without_quorum > 0 unless hearsay_leaving == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "A job gets too few votes to run: `hearsay doctor` names it."
      - alert: HearsayLinkStuck
        expr: max_over_time(hearsay_link_wait_seconds[2m]) > 3
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A receiver takes no messages: `hearsay doctor` names it."
      # A process that has left keeps its last view of the others.
      - alert: HearsaySlowMember
        expr: max by (job, name) (hearsay_slow_member_block_seconds unless ignoring (name) hearsay_leaving == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.name }} blocks again and again for {{ $value | humanizeDuration }}, which delays its requests, messages, rate limits and locks."
      # An open HTTP API is a choice, which needs --insecure-http.
      - alert: HearsayExposed
        expr: hearsay_exposed{how!="api-exposed"} == 1
        labels: { severity: critical }
        annotations:
          summary: "Outsiders could join or listen: `hearsay doctor` gives the remedy."
      - alert: HearsayDiskFailing
        expr: hearsay_disk_failing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Writes to shared values may not survive a restart: check the data folder."
      - alert: HearsayWrongLabelOrKey
        expr: rate(hearsay_rx_drop_label_total[5m]) > 0 or rate(hearsay_rx_drop_crypto_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A process with another label or key keeps trying to join: the log has its address."
