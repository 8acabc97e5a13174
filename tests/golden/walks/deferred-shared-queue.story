Mon 20:00         0.001 s  server14 can take a fax from queue (l).
Mon 20:00         0.001 s  server15 can take a fax from queue (l).
Mon 20:00         0.001 s  server16 can take a fax from queue (l).
Mon 20:00:10     10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
Mon 20:00:10     10.224 s  server14 passes job 1 on to queue (a).
Mon 20:00:10     10.448 s  queue confirms to server14 that it has job 1 on disk (d).
Mon 20:00:10     10.449 s  server14 accepts job 1.
Mon 20:01        60.000 s  queue goes down.
Mon 20:02       120.000 s  queue is up again.
Mon 20:02       120.000 s  queue asks server14 how many faxes it can take (o).
Mon 20:02       120.000 s  queue asks server15 how many faxes it can take (o).
Mon 20:02       120.000 s  queue asks server16 how many faxes it can take (o).
Mon 20:02       120.002 s  server14 can take a fax from queue (l).
Mon 20:02       120.002 s  server15 can take a fax from queue (l).
Mon 20:02       120.004 s  server16 can take a fax from queue (l).
Mon 20:05       300.000 s  queue gives server14 job 1 to send (a).
Mon 20:05:15    315.018 s  server14 starts sending job 1 to fax57 (k).
Mon 20:05:32    332.162 s  Page 1 of job 1 is confirmed at server14.
Mon 20:05:32    332.162 s  Job 1 is delivered after 5 min 22 s.
Mon 20:05:34    334.490 s  server14 tells queue that job 1 has been sent (m).
Mon 20:05:34    334.491 s  server14 can take a fax from queue (l).
Mon 20:05:34    334.491 s  queue acknowledges server14's message about job 1 (y).
Mon 20:05:34    334.491 s  queue tells pc52 that job 1 has been sent (m).
