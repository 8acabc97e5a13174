    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    11.600 s  server15 goes down.
    11.600 s  The transfer of job 1 from server14 to server15 is interrupted.
    11.600 s  server14 tells server15 that its second copy of job 1 is no longer needed (x, round 1).
    11.600 s  server14 gives server16 a second copy of job 1 via the LAN (a).
    12.718 s  server16 confirms to server14 that it has the second copy of job 1 on disk (d).
    12.722 s  server14 accepts job 1.
    25.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
    29.003 s  server16 declares server15 dead.
    31.623 s  server14 starts sending job 1 to fax57 (k).
    48.767 s  Page 1 of job 1 is confirmed at server14.
    67.060 s  Page 2 of job 1 is confirmed at server14.
    85.354 s  Page 3 of job 1 is confirmed at server14.
   103.648 s  Page 4 of job 1 is confirmed at server14.
   121.942 s  Page 5 of job 1 is confirmed at server14.
   121.942 s  Job 1 is delivered after 1 min 52 s.
   124.270 s  server14 tells server16 and pc52 that job 1 has been sent (m).
   124.273 s  server14 tells server16 that its second copy of job 1 is no longer needed (x, round 2).
   124.273 s  server16 acknowledges server14's message about job 1 (y).
   130.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
   134.001 s  server14 declares server15 dead.
