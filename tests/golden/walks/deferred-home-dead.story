Mon 20:00:10     10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
Mon 20:00:10     10.224 s  server14 gives server15 a second copy of job 1 via the LAN (a).
Mon 20:00:10     10.448 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
Mon 20:00:10     10.449 s  server14 accepts job 1.
Mon 20:03       180.000 s  server14 goes down.
Mon 20:03:10    190.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
Mon 20:03:10    190.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
Mon 20:03:14    194.001 s  server15 declares server14 dead.
Mon 20:03:14    194.001 s  server15 takes job 1 over permanently.
Mon 20:03:14    194.001 s  server15 gives server16 a second copy of job 1 via the LAN (a).
Mon 20:03:14    194.003 s  server16 declares server14 dead.
Mon 20:03:14    194.227 s  server15 asks server16 who is working on job 1, which was server14's (u, round 2).
Mon 20:03:14    194.227 s  server16 confirms to server15 that it has the second copy of job 1 on disk (d).
Mon 20:03:14    194.230 s  server16 tells server15 that it is not working on job 1 (x, round 2).
Mon 20:03:14    194.233 s  server15 can't tell whether job 1 was delivered.
Mon 20:05:14    314.795 s  server15 starts sending job 1 to fax57 (k).
Mon 20:05:31    331.939 s  Page 1 of job 1 is confirmed at server15.
Mon 20:05:31    331.939 s  Job 1 is delivered after 5 min 22 s.
Mon 20:05:34    334.267 s  server15 tells server16 and pc52 that job 1 has been sent (m).
Mon 20:05:34    334.270 s  server15 tells server16 that its second copy of job 1 is no longer needed (x, round 1).
Mon 20:05:34    334.270 s  server16 acknowledges server15's message about job 1 (y).
Mon 20:13:14    794.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
Mon 20:13:14    794.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
