     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.893 s  server14 passes job 1 on to queue (a).
    11.789 s  queue confirms to server14 that it has job 1 on disk (d).
    11.789 s  server14 accepts job 1.
    11.789 s  queue gives server14 job 1 to send (a).
    30.558 s  server14 starts sending job 1 to fax57 (k).
    47.702 s  Page 1 of job 1 is confirmed at server14.
    50.000 s  server14 goes down.
    50.000 s  The call for job 1 at server14 drops.
    60.003 s  queue declares server14 dead.
    60.003 s  queue can't tell whether job 1 was delivered.
    60.003 s  queue gives server15 job 1 to send (a).
    78.772 s  server15 starts sending job 1 to fax57 (k).
    95.916 s  Page 1 of job 1 is confirmed at server15.
   114.210 s  Page 2 of job 1 is confirmed at server15.
   132.504 s  Page 3 of job 1 is confirmed at server15.
   150.797 s  Page 4 of job 1 is confirmed at server15.
   150.797 s  Job 1 is delivered after 2 min 21 s.
   153.125 s  server15 tells queue that job 1 has been sent (m).
   153.126 s  server15 can take a fax from queue (l).
   153.129 s  queue acknowledges server15's message about job 1 (y).
   153.129 s  queue tells pc52 that job 1 has been sent (m).
