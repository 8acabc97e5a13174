    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    60.447 s  server14 accepts job 2.
    60.448 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 1).
    60.450 s  server15 reserves disk space and a line for server14's job 2.
    60.450 s  server15 has an idle line and offers server14 a line for job 2 (j).
    60.452 s  server16 reserves disk space and a line for server14's job 2.
    60.452 s  server16 has an idle line and offers server14 a line for job 2 (j).
    60.455 s  server14 tells server16 that its help with job 2 is no longer needed (x, round 1).
    60.459 s  The unused reservation at server16 for server14's job 2 is released.
    62.508 s  server14 hands job 2 over to server15 via the LAN (k).
    62.542 s  server15 confirms to server14 that it has job 2 on disk (d).
    66.542 s  server15 gets a busy signal for job 2.
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  Page 5 of job 1 is confirmed at server14.
   114.092 s  server14 accepts job 1.
   116.420 s  server14 notifies pc52 that job 1 has been received (e).
   120.000 s  pc52 submits job 3 to server14, a fax for fax58 (a).
   120.447 s  server14 accepts job 3.
   136.269 s  server14 starts sending job 3 to fax58 (k).
   150.000 s  server14 starts draining and gets no new jobs.
   150.000 s  server14 looks for a server to take job 1 and asks server15 and server16 (b, round 2).
   150.000 s  server14 transfers job 2 to server15 permanently (v, round 1).
   150.001 s  server15 takes job 2 over permanently.
   150.001 s  server15 tells server14 that it has taken job 2 over permanently (z).
   150.002 s  server15 reserves disk space for server14's job 1.
   150.002 s  server15 has 20.0 MiB free and offers server14 disk space for job 1 (c).
   150.002 s  server14 acknowledges server15's message about job 2 (y).
   150.004 s  server16 reserves disk space for server14's job 1.
   150.004 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c).
   150.007 s  server14 transfers job 1 to server15 permanently, via the LAN (a).
   150.090 s  server15 takes job 1 over permanently.
   150.090 s  server15 tells server14 that it has taken job 1 over permanently (z).
   150.090 s  server15 notifies pc52 that job 1 has been received (e).
   150.091 s  server14 acknowledges server15's message about job 1 (y).
   153.412 s  Page 1 of job 3 is confirmed at server14.
   155.003 s  The unused reservation at server16 for server14's job 1 is released.
   171.706 s  Page 2 of job 3 is confirmed at server14.
   171.706 s  Job 3 is delivered after 51.7 s.
   174.034 s  server14 tells pc52 that job 3 has been sent (m).
   175.000 s  server14 has finished draining.
   175.000 s  server14 goes down.
   185.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   185.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   189.001 s  server15 declares server14 dead.
   189.003 s  server16 declares server14 dead.
   260.311 s  server15 starts sending job 2 to fax57 (k).
   277.455 s  Page 1 of job 2 is confirmed at server15.
   295.749 s  Page 2 of job 2 is confirmed at server15.
   295.749 s  Job 2 is delivered after 3 min 56 s.
   298.077 s  server15 tells pc52 that job 2 has been sent (m).
   300.000 s  The client of job 4 moves from server14 to server15.
   300.000 s  pc52 submits job 4 to server15, a fax for fax58 (a).
   300.447 s  server15 accepts job 4.
   316.269 s  server15 starts sending job 4 to fax58 (k).
   333.412 s  Page 1 of job 4 is confirmed at server15.
   351.706 s  Page 2 of job 4 is confirmed at server15.
   351.706 s  Job 4 is delivered after 51.7 s.
   354.034 s  server15 tells pc52 that job 4 has been sent (m).
   416.421 s  pc52 asks server15 for the image of job 1 (f).
   421.554 s  server15 sends pc52 the image of job 1 (a).
   422.671 s  Job 1 is delivered after 6 min 53 s.
   750.000 s  server14 is up again.
   750.001 s  server15 reaches server14 via the LAN again.
   750.003 s  server16 reaches server14 via the LAN again.
   900.000 s  pc52 submits job 5 to server14, a fax for fax58 (a).
   900.447 s  server14 accepts job 5.
   916.269 s  server14 starts sending job 5 to fax58 (k).
   933.412 s  Page 1 of job 5 is confirmed at server14.
   951.706 s  Page 2 of job 5 is confirmed at server14.
   951.706 s  Job 5 is delivered after 51.7 s.
   954.034 s  server14 tells pc52 that job 5 has been sent (m).
