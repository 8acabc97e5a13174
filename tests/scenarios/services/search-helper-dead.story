    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   114.174 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
   114.175 s  Page 5 of job 1 is confirmed at server14.
   114.175 s  server14 accepts job 1.
   116.503 s  server14 notifies pc52 that job 1 has been received (e).
   116.504 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 2).
   116.505 s  server15 can't help server14 with job 1 (b).
   116.509 s  server16 reserves disk space for server14's job 1.
   116.509 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c).
   116.512 s  server14 hands job 1 over to server16 via the LAN (a).
   116.596 s  server16 confirms to server14 that it has job 1 on disk (d).
   150.000 s  server16 goes down.
   160.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
   160.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
   164.003 s  server14 declares server16 dead.
   164.003 s  server14 tells server15 to process job 1 (v, round 3).
   164.003 s  server15 declares server16 dead.
   164.004 s  server15 confirms to server14 that it has job 1 on disk (d).
   194.003 s  server14 transfers job 1 to server15 permanently (v, round 3).
   194.003 s  server14 notifies pc52 that job 1 has been received (e).
   194.004 s  server15 takes job 1 over permanently.
   194.004 s  server15 gives server14 a second copy of job 1 via the LAN (a).
   194.004 s  server15 notifies pc52 that job 1 has been received (e).
   194.086 s  server14 takes job 1 back from server16 (x, round 2).
   194.086 s  server14 confirms to server15 that it has the second copy of job 1 on disk (d).
   194.088 s  server15 tells server14 that it has taken job 1 over permanently (z).
   194.089 s  server14 acknowledges server15's message about job 1 (y).
   300.000 s  pc52 asks server14 which faxes have been received for it (S).
   356.504 s  pc52 asks server15 for the image of job 1 (f).
   361.638 s  server15 sends pc52 the image of job 1 (a).
   362.754 s  Job 1 is delivered after 5 min 53 s.
   362.754 s  server15 tells server14 that its second copy of job 1 is no longer needed (x, round 1).
