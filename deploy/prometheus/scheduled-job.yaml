# The alert for one scheduled job: the daily `report`, in the cluster that the Prometheus job `shop` scrapes.
# Copy the rule for each of your jobs. The limit must exceed its period, and the range must exceed the limit.
groups:
  - name: hearsay-scheduled-jobs
    rules:
      # The age of the last success. Without one, the age of the job. Without that, no process schedules it.
      - alert: HearsayJobMissed
        expr: >
          time() - (
            max(max_over_time(hearsay_schedule_last_success_timestamp_seconds{job="shop",name="report"}[7d]))
            or min(min_over_time(hearsay_schedule_since_timestamp_seconds{job="shop",name="report"}[7d]))
            or vector(0)
          ) > 26 * 3600
        for: 5m
        labels: { severity: warning, job: shop, name: report }
        annotations:
          summary: "This job has not succeeded for 26 hours: `hearsay jobs` shows its last run."
