     0.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 accepts job 1.
    11.117 s  server14 finds no idle line for job 1 and asks server15 and server16 (i, round 1).
    11.119 s  server15 reserves disk space and a line for server14's job 1.
    11.119 s  server15 has an idle line and offers server14 a line for job 1 (j).
    21.121 s  server16 reserves disk space and a line for server14's job 1.
    21.121 s  server16 has an idle line and offers server14 a line for job 1 (j).
    21.124 s  server14 tells server16 that its help with job 1 is no longer needed (x, round 1).
    21.127 s  The unused reservation at server16 for server14's job 1 is released.
    36.119 s  The unused reservation at server15 for server14's job 1 is released.
    38.000 s  Line 1 of server15 is unavailable.
    41.652 s  server14 hands job 1 over to server15 via the LAN (k).
    41.735 s  server15 refuses to take job 1 from server14 (x, round 1).
    41.736 s  No peer can help server14 with job 1 now.
   101.737 s  server14 finds no idle line for job 1 and asks server15 and server16 (i, round 2).
   101.739 s  server15 can't help server14 with job 1 (i).
   111.740 s  server16 reserves disk space and a line for server14's job 1.
   111.740 s  server16 has an idle line and offers server14 a line for job 1 (j).
   111.744 s  server14 hands job 1 over to server16 via the LAN (k).
   111.828 s  server16 confirms to server14 that it has job 1 on disk (d).
   125.596 s  server16 starts sending job 1 to fax57 (k).
   142.740 s  Page 1 of job 1 is confirmed at server16.
   161.034 s  Page 2 of job 1 is confirmed at server16.
   179.328 s  Page 3 of job 1 is confirmed at server16.
   197.622 s  Page 4 of job 1 is confirmed at server16.
   215.915 s  Page 5 of job 1 is confirmed at server16.
   215.915 s  Job 1 is delivered after 3 min 26 s.
   218.243 s  server16 tells server14 that job 1 has been sent (m).
   218.247 s  server14 acknowledges server16's message about job 1 (y).
   218.247 s  server14 tells pc52 that job 1 has been sent (m).
