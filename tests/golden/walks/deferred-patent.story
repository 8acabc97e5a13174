Mon 20:00:10     10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
Mon 20:00:10     10.224 s  server14 accepts job 1.
Mon 20:01        60.000 s  server14 goes down.
Mon 20:02       120.000 s  server14 is up again.
Mon 20:05:14    314.795 s  server14 starts sending job 1 to fax57 (k).
Mon 20:05:31    331.939 s  Page 1 of job 1 is confirmed at server14.
Mon 20:05:31    331.939 s  Job 1 is delivered after 5 min 22 s.
Mon 20:05:34    334.267 s  server14 tells pc52 that job 1 has been sent (m).
