     0.000 s  Rendering on server14 fails.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 accepts job 1.
    11.117 s  server14 needs rendering for job 1 and asks server15 and server16 (n, round 1).
    11.119 s  server15 reserves disk space and a line for server14's job 1.
    11.119 s  server15 has an idle line and offers server14 its rendering for job 1 (p).
    11.122 s  server16 reserves disk space and a line for server14's job 1.
    11.122 s  server16 has an idle line and offers server14 its rendering for job 1 (p).
    11.125 s  server14 tells server16 that its help with job 1 is no longer needed (x, round 1).
    11.125 s  server14 hands job 1 over to server15 via the LAN (a).
    11.128 s  The unused reservation at server16 for server14's job 1 is released.
    12.242 s  server15 confirms to server14 that it has job 1 on disk (d).
    31.142 s  server15 starts sending job 1 to fax57 (k).
    48.286 s  Page 1 of job 1 is confirmed at server15.
    60.000 s  server15 goes down.
    60.000 s  The call for job 1 at server15 drops.
    70.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
    74.001 s  server14 declares server15 dead.
    74.001 s  server14 can't tell whether job 1 was delivered.
    74.002 s  server14 needs rendering for job 1 and asks server16 (n, round 2).
    74.003 s  server16 declares server15 dead.
    74.006 s  server16 reserves disk space and a line for server14's job 1.
    74.006 s  server16 has an idle line and offers server14 its rendering for job 1 (p).
    74.009 s  server14 hands job 1 over to server16 via the LAN (a).
    75.128 s  server16 confirms to server14 that it has job 1 on disk (d).
    94.028 s  server16 starts sending job 1 to fax57 (k).
   111.172 s  Page 1 of job 1 is confirmed at server16.
   129.466 s  Page 2 of job 1 is confirmed at server16.
   147.760 s  Page 3 of job 1 is confirmed at server16.
   166.053 s  Page 4 of job 1 is confirmed at server16.
   184.347 s  Page 5 of job 1 is confirmed at server16.
   184.347 s  Job 1 is delivered after 2 min 54 s.
   186.675 s  server16 tells server14 that job 1 has been sent (m).
   186.679 s  server14 acknowledges server16's message about job 1 (y).
   186.679 s  server14 tells pc52 that job 1 has been sent (m).
