     0.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 accepts job 1.
    11.117 s  server14 finds no idle line for job 1 and asks server15 and server16 (i, round 1).
    11.119 s  server15 reserves disk space and a line for server14's job 1.
    11.119 s  server15 has an idle line and offers server14 a line for job 1 (j).
    21.121 s  server16 reserves disk space and a line for server14's job 1.
    21.121 s  server16 has an idle line and offers server14 a line for job 1 (j).
    36.119 s  The unused reservation at server15 for server14's job 1 is released.
    38.000 s  Line 1 of server15 is unavailable.
    41.652 s  server14 hands job 1 over to server15 via the LAN (k).
    41.735 s  server15 refuses to take job 1 from server14 (x, round 1).
    41.736 s  server14 hands job 1 over to server16 via the LAN (k).
    41.821 s  server16 confirms to server14 that it has job 1 on disk (d).
    55.589 s  server16 starts sending job 1 to fax57 (k).
    72.732 s  Page 1 of job 1 is confirmed at server16.
    91.026 s  Page 2 of job 1 is confirmed at server16.
   109.320 s  Page 3 of job 1 is confirmed at server16.
   127.614 s  Page 4 of job 1 is confirmed at server16.
   145.908 s  Page 5 of job 1 is confirmed at server16.
   145.908 s  Job 1 is delivered after 2 min 16 s.
   148.236 s  server16 tells server14 that job 1 has been sent (m).
   148.239 s  server14 acknowledges server16's message about job 1 (y).
   148.239 s  server14 tells pc52 that job 1 has been sent (m).
