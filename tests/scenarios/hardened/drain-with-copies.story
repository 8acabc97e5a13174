    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    60.447 s  server14 gives server15 a second copy of job 2 via the LAN (a).
    60.894 s  server15 confirms to server14 that it has the second copy of job 2 on disk (d).
    60.895 s  server14 accepts job 2.
    66.949 s  server14 gets a busy signal for job 2.
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   114.174 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
   114.175 s  Page 5 of job 1 is confirmed at server14.
   114.175 s  server14 accepts job 1.
   116.503 s  server14 notifies pc52 that job 1 has been received (e).
   120.000 s  pc52 submits job 3 to server14, a fax for fax58 (a).
   120.447 s  server14 gives server15 a second copy of job 3 via the LAN (a).
   120.894 s  server15 confirms to server14 that it has the second copy of job 3 on disk (d).
   120.895 s  server14 accepts job 3.
   136.717 s  server14 starts sending job 3 to fax58 (k).
   150.000 s  server14 starts draining and gets no new jobs.
   150.000 s  server14 looks for a server to take job 2 and asks server15 and server16 (n, round 4).
   150.002 s  server15 reserves disk space and a line for server14's job 2.
   150.002 s  server15 has an idle line and offers server14 its fax modem for job 2 (p).
   150.004 s  server16 reserves disk space and a line for server14's job 2.
   150.004 s  server16 has an idle line and offers server14 its fax modem for job 2 (p).
   150.007 s  server14 hands job 2 over to server16 via the LAN (k).
   150.043 s  server16 confirms to server14 that it has job 2 on disk (d).
   150.046 s  server14 transfers job 2 to server16 permanently (v, round 4).
   150.049 s  server16 takes job 2 over permanently.
   150.049 s  server16 gives server14 a second copy of job 2 via the LAN (k).
   150.085 s  server14 tells server15 that its second copy of job 2 is no longer needed (x, round 1).
   150.085 s  server14 confirms to server16 that it has the second copy of job 2 on disk (d).
   150.088 s  server16 tells server14 that it has taken job 2 over permanently (z).
   150.092 s  server14 acknowledges server16's message about job 2 (y).
   153.861 s  Page 1 of job 3 is confirmed at server14.
   155.001 s  The unused reservation at server15 for server14's job 2 is released.
   163.811 s  server16 starts sending job 2 to fax57 (k).
   172.155 s  Page 2 of job 3 is confirmed at server14.
   172.155 s  Job 3 is delivered after 52.2 s.
   174.483 s  server14 tells server15 and pc52 that job 3 has been sent (m).
   174.484 s  server15 acknowledges server14's message about job 3 (y).
   174.484 s  server14 tells server15 that its second copy of job 3 is no longer needed (x, round 3).
   175.000 s  server14 has finished draining.
   175.000 s  server14 goes down.
   180.955 s  Page 1 of job 2 is confirmed at server16.
   185.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   189.001 s  server15 declares server14 dead.
   189.001 s  server15 takes job 1 over permanently.
   189.001 s  server15 gives server16 a second copy of job 1 via the LAN (a).
   189.085 s  server15 asks server16 who is working on job 1, which was server14's (u, round 2).
   189.085 s  server16 confirms to server15 that it has the second copy of job 1 on disk (d).
   189.088 s  server16 tells server15 that it is not working on job 1 (x, round 2).
   189.092 s  server15 notifies pc52 that job 1 has been received (e).
   199.248 s  Page 2 of job 2 is confirmed at server16.
   199.248 s  Job 2 is delivered after 2 min 19 s.
   201.576 s  server16 tells server14 and pc52 that job 2 has been sent (m).
   201.580 s  server16 tells server14 that its second copy of job 2 is no longer needed (x, round 1).
   215.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   219.003 s  server16 declares server14 dead.
   300.000 s  pc52 submits job 4 to server15, a fax for fax58 (a).
   300.447 s  server15 gives server16 a second copy of job 4 via the LAN (a).
   300.896 s  server16 confirms to server15 that it has the second copy of job 4 on disk (d).
   300.899 s  server15 accepts job 4.
   316.721 s  server15 starts sending job 4 to fax58 (k).
   333.865 s  Page 1 of job 4 is confirmed at server15.
   352.159 s  Page 2 of job 4 is confirmed at server15.
   352.159 s  Job 4 is delivered after 52.2 s.
   354.487 s  server15 tells server16 and pc52 that job 4 has been sent (m).
   354.490 s  server15 tells server16 that its second copy of job 4 is no longer needed (x, round 3).
   354.490 s  server16 acknowledges server15's message about job 4 (y).
   416.504 s  pc52 asks server15 for the image of job 1 (f).
   421.638 s  server15 sends pc52 the image of job 1 (a).
   422.754 s  Job 1 is delivered after 6 min 53 s.
   422.754 s  server15 tells server16 that its second copy of job 1 is no longer needed (x, round 1).
   750.000 s  server14 is up again.
   750.000 s  server14 asks server15 for the status of job 1 (r, round 2).
   750.000 s  server14 asks server16 for the status of job 2 (r, round 1).
   750.001 s  server15 reaches server14 via the LAN again.
   750.001 s  server15 tells server14 that it has taken job 1 over permanently (z).
   750.002 s  server14 acknowledges server15's message about job 1 (y).
   750.003 s  server16 reaches server14 via the LAN again.
   750.003 s  server16 tells server14 that its second copy of job 2 is no longer needed (x, round 1).
   900.000 s  pc52 submits job 5 to server14, a fax for fax58 (a).
   900.447 s  server14 gives server15 a second copy of job 5 via the LAN (a).
   900.894 s  server15 confirms to server14 that it has the second copy of job 5 on disk (d).
   900.895 s  server14 accepts job 5.
   916.717 s  server14 starts sending job 5 to fax58 (k).
   933.861 s  Page 1 of job 5 is confirmed at server14.
   952.155 s  Page 2 of job 5 is confirmed at server14.
   952.155 s  Job 5 is delivered after 52.2 s.
   954.483 s  server14 tells server15 and pc52 that job 5 has been sent (m).
   954.484 s  server15 acknowledges server14's message about job 5 (y).
   954.484 s  server14 tells server15 that its second copy of job 5 is no longer needed (x, round 5).
