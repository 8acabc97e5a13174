Mon 20:00:10     10.000 s  pc52 gives server14 job 1, a document for fax57 (a).
Mon 20:00:10     10.224 s  server14 accepts job 1.
Mon 20:01        60.000 s  server14 stops.
Mon 20:02       120.000 s  server14 runs again.
Mon 20:05:14    314.795 s  server14 begins to send fax57 job 1 (k).
Mon 20:05:31    331.939 s  Page 1 of job 1 is confirmed in the call of server14.
Mon 20:05:31    331.939 s  Job 1 is delivered, 5 min 22 s after it came.
Mon 20:05:34    334.267 s  server14 tells pc52 that job 1 has been sent (m).
