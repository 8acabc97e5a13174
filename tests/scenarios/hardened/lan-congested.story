    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    59.207 s  server14 needs disk space for job 1 and asks server15 (b via the PSTN, round 1).
    72.254 s  server15 reserves disk space for server14's job 1.
    72.254 s  server15 has 20.0 MiB free and offers server14 disk space for job 1 (c via the PSTN).
    77.502 s  Page 3 of job 1 is confirmed at server14.
    85.301 s  server14 asks server15 for a line, to hand job 1 over in a call (n via the PSTN).
    95.797 s  Page 4 of job 1 is confirmed at server14.
    98.348 s  server15 reserves a line for server14's job 1.
    98.348 s  server15 lets server14 use its line for job 1 (j via the PSTN).
   111.394 s  server14 hands job 1 over to server15 via the PSTN (a).
   114.092 s  Page 5 of job 1 is confirmed at server14.
   114.092 s  server14 accepts job 1.
   196.602 s  server15 confirms to server14 that it has job 1 on disk (d).
   196.614 s  server14 notifies pc52 that job 1 has been received (e).
   256.626 s  pc52 asks server14 for the image of job 1 (f).
   256.638 s  server14 forwards pc52's request for the image of job 1 to server15 (g via the PSTN).
   274.817 s  server15 sends pc52 the image of job 1 (a).
   386.386 s  Job 1 is delivered after 6 min 16 s.
   386.386 s  server15 tells server14 that the client has the image of job 1 (h).
   386.398 s  server14 acknowledges server15's message about job 1 (y).
  1213.768 s  fax57 starts sending job 2 to server14, a fax for pc52 (a).
  1230.912 s  Page 1 of job 2 is confirmed at server14.
  1249.207 s  Page 2 of job 2 is confirmed at server14.
  1249.207 s  server14 needs disk space for job 2 and asks server15 (b, round 2).
  1249.209 s  server15 reserves disk space for server14's job 2.
  1249.209 s  server15 has 20.0 MiB free and offers server14 disk space for job 2 (c).
  1249.210 s  server14 hands job 2 over to server15 via the LAN (a).
  1267.502 s  Page 3 of job 2 is confirmed at server14.
  1285.797 s  Page 4 of job 2 is confirmed at server14.
  1304.092 s  Page 5 of job 2 is confirmed at server14.
  1304.092 s  server14 accepts job 2.
  1304.109 s  server15 confirms to server14 that it has job 2 on disk (d).
  1306.420 s  server14 notifies pc52 that job 2 has been received (e).
  1366.421 s  pc52 asks server14 for the image of job 2 (f).
  1366.422 s  server14 forwards pc52's request for the image of job 2 to server15 (g).
  1371.555 s  server15 sends pc52 the image of job 2 (a).
  1372.672 s  Job 2 is delivered after 2 min 53 s.
  1372.672 s  server15 tells server14 that the client has the image of job 2 (h).
  1372.673 s  server14 acknowledges server15's message about job 2 (y).
