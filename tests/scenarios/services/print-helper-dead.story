    23.768 s  fax57 starts sending job 1 to server14, a fax for ws54 (a).
    56.482 s  Page 1 of job 1 is confirmed at server14.
    90.347 s  Page 2 of job 1 is confirmed at server14.
   124.212 s  Page 3 of job 1 is confirmed at server14.
   158.077 s  Page 4 of job 1 is confirmed at server14.
   191.942 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   192.105 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
   192.106 s  Page 5 of job 1 is confirmed at server14.
   192.106 s  server14 accepts job 1.
   194.434 s  server14 notifies ws54 that job 1 has been received (e).
   194.435 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 2).
   194.437 s  server15 can't help server14 with job 1 (b).
   194.440 s  server16 reserves disk space for server14's job 1.
   194.440 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c).
   194.443 s  server14 hands job 1 over to server16 via the LAN (a).
   194.609 s  server16 confirms to server14 that it has job 1 on disk (d).
   254.436 s  ws54 asks server14 for the image of job 1 (f).
   254.437 s  server14 forwards ws54's request for the image of job 1 to server16 (g).
   270.000 s  server16 goes down.
   280.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
   280.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
   284.003 s  server14 declares server16 dead.
   284.003 s  server14 tells server15 to process job 1 (v, round 3).
   284.003 s  server15 declares server16 dead.
   284.004 s  server15 confirms to server14 that it has job 1 on disk (d).
   284.005 s  server14 forwards ws54's request for the image of job 1 to server15 (g).
   307.251 s  server15 sends ws54 the image of job 1, scaled to 300 dpi (a).
   312.305 s  Job 1 is delivered after 5 min 02 s.
   312.305 s  server15 tells server14 that the client has the image of job 1 (h).
   312.306 s  server14 acknowledges server15's message about job 1 (y).
   312.306 s  server14 takes job 1 back from server16 (x, round 2).
