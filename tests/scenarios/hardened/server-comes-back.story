    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    61.116 s  server14 gives server15 a second copy of job 2 via the LAN (a).
    62.233 s  server15 confirms to server14 that it has the second copy of job 2 on disk (d).
    62.234 s  server14 accepts job 2.
    71.367 s  server14 gets a busy signal for job 2.
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   114.174 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
   114.175 s  Page 5 of job 1 is confirmed at server14.
   114.175 s  server14 accepts job 1.
   116.503 s  server14 notifies pc52 that job 1 has been received (e).
   180.000 s  server14 goes down.
   190.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   190.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   194.001 s  server15 declares server14 dead.
   194.001 s  server15 takes job 1 over permanently.
   194.001 s  server15 gives server16 a second copy of job 1 via the LAN (a).
   194.001 s  server15 takes job 2 over permanently.
   194.003 s  server16 declares server14 dead.
   194.085 s  server15 asks server16 who is working on job 1, which was server14's (u, round 2).
   194.085 s  server16 confirms to server15 that it has the second copy of job 1 on disk (d).
   194.088 s  server15 gives server16 a second copy of job 2 via the LAN (a).
   194.088 s  server16 tells server15 that it is not working on job 1 (x, round 2).
   194.092 s  server15 notifies pc52 that job 1 has been received (e).
   195.207 s  server15 asks server16 who is working on job 2, which was server14's (u, round 4).
   195.207 s  server16 confirms to server15 that it has the second copy of job 2 on disk (d).
   195.210 s  server16 tells server15 that it is not working on job 2 (x, round 4).
   195.214 s  server15 can't tell whether job 2 was delivered.
   214.115 s  server15 starts sending job 2 to fax57 (k).
   231.259 s  Page 1 of job 2 is confirmed at server15.
   249.553 s  Page 2 of job 2 is confirmed at server15.
   267.846 s  Page 3 of job 2 is confirmed at server15.
   286.140 s  Page 4 of job 2 is confirmed at server15.
   304.434 s  Page 5 of job 2 is confirmed at server15.
   304.434 s  Job 2 is delivered after 4 min 04 s.
   306.762 s  server15 tells server16 and pc52 that job 2 has been sent (m).
   306.765 s  server15 tells server16 that its second copy of job 2 is no longer needed (x, round 3).
   306.765 s  server16 acknowledges server15's message about job 2 (y).
   600.000 s  server14 is up again.
   600.000 s  server14 asks server15 for the status of job 1 (r, round 2).
   600.001 s  server15 reaches server14 via the LAN again.
   600.001 s  server15 tells server14 that it has taken job 1 over permanently (z).
   600.001 s  server14 asks server15 for the status of job 2 (r, round 1).
   600.002 s  server15 tells server14 that it has taken job 2 over permanently (z).
   600.002 s  server14 acknowledges server15's message about job 1 (y).
   600.003 s  server16 reaches server14 via the LAN again.
   600.003 s  server14 acknowledges server15's message about job 2 (y).
   716.504 s  pc52 asks server15 for the image of job 1 (f).
   721.638 s  server15 sends pc52 the image of job 1 (a).
   722.754 s  Job 1 is delivered after 11 min 53 s.
   722.754 s  server15 tells server16 that its second copy of job 1 is no longer needed (x, round 1).
