# For `promtool test rules`. Two nodes stop after 1 minute and the third after 3; all return after 9.
rule_files:
  - ../../../packaging/monitoring/alerts.yml
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - series: up{job="koi", instance="a"}
        values: 1x3 0x31 1x8
      - series: up{job="koi", instance="b"}
        values: 1x3 0x31 1x8
      - series: up{job="koi", instance="c"}
        values: 1x11 0x23 1x8
      - series: koi_verdict{job="koi", instance="c", verdict="NO QUORUM"}
        values: 0x3 1x7 stale _x23 0x8
      - series: koi_group_has_master{job="koi", instance="c", group="db"}
        values: 1x3 0x7 stale _x23 1x8
      # Another cluster, which loses one node only.
      - series: up{job="koi-other", instance="d"}
        values: 0x44
      - series: up{job="koi-other", instance="e"}
        values: 1x44
    promql_expr_test:
      - expr: count by (job) (ALERTS{severity="critical", alertstate="firing"})
        eval_time: 2m30s
        exp_samples:
          - { labels: '{job="koi"}', value: 2 }
      - expr: count by (job) (ALERTS{alertname="KoiClusterDown", alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{job="koi"}', value: 1 }
      - expr: count by (job) (ALERTS{alertname="KoiClusterDown", alertstate="firing"})
        eval_time: 8m30s
        exp_samples:
          - { labels: '{job="koi"}', value: 1 }
      - expr: ALERTS{severity="critical"}
        eval_time: 10m
        exp_samples: []
