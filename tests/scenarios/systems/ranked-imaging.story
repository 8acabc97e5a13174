     0.000 s  Rendering on server15 fails.
    40.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    40.447 s  server14 accepts job 1.
    56.269 s  server14 starts sending job 1 to fax57 (k).
    73.412 s  Page 1 of job 1 is confirmed at server14.
    91.706 s  Page 2 of job 1 is confirmed at server14.
    91.706 s  Job 1 is delivered after 51.7 s.
    94.034 s  server14 tells pc52 that job 1 has been sent (m).
