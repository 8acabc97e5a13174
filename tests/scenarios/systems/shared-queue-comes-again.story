     0.000 s  Line 1 of server14 is unavailable.
     0.000 s  Line 1 of server15 is unavailable.
     0.001 s  server14 can take no fax from queue now (l).
     0.001 s  server15 can take no fax from queue now (l).
     0.001 s  server16 can take 2 faxes from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.893 s  server14 passes job 1 on to queue (a).
    11.787 s  queue confirms to server14 that it has job 1 on disk (d).
    11.787 s  queue gives server16 job 1 to send (a).
    11.788 s  server14 accepts job 1.
    14.000 s  bridge13 fails.
    25.003 s  queue declares server16 dead.
    25.003 s  queue can't tell whether job 1 was delivered.
    30.556 s  server16 starts sending job 1 to fax57 (k).
    39.000 s  bridge13 works again.
    39.003 s  queue reaches server16 via the LAN again.
    39.003 s  queue asks server16 how many faxes it can take (o).
    39.007 s  server16 can take a fax from queue (l).
    47.700 s  Page 1 of job 1 is confirmed at server16.
    55.003 s  queue gives server16 job 1 to send (a).
    55.004 s  server16 can take a fax from queue (l).
    65.994 s  Page 2 of job 1 is confirmed at server16.
    84.287 s  Page 3 of job 1 is confirmed at server16.
   102.581 s  Page 4 of job 1 is confirmed at server16.
   102.581 s  Job 1 is delivered after 1 min 33 s.
   104.909 s  server16 tells queue that job 1 has been sent (m).
   104.910 s  server16 can take 2 faxes from queue (l).
   104.913 s  queue acknowledges server16's message about job 1 (y).
   104.913 s  queue tells pc52 that job 1 has been sent (m).
