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
    50.000 s  The fax modem of server14 fails.
    50.000 s  The call for job 1 at server14 drops: its fax modem has failed.
    50.000 s  server14 gives job 1 back to queue (x, round 1).
    50.003 s  queue acknowledges server14's message about job 1 (y).
    50.003 s  queue gives server15 job 1 to send (a).
    68.772 s  server15 starts sending job 1 to fax57 (k).
    85.916 s  Page 2 of job 1 is confirmed at server15.
   104.210 s  Page 3 of job 1 is confirmed at server15.
   122.504 s  Page 4 of job 1 is confirmed at server15.
   122.504 s  Job 1 is delivered after 1 min 53 s.
   124.832 s  server15 tells queue that job 1 has been sent (m).
   124.833 s  server15 can take a fax from queue (l).
   124.835 s  queue acknowledges server15's message about job 1 (y).
   124.835 s  queue tells pc52 that job 1 has been sent (m).
