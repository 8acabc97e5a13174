    23.768 s  fax57 starts sending job 1 to server14, a fax for ws54 (a).
    56.482 s  Page 1 of job 1 is confirmed at server14.
    90.347 s  Page 2 of job 1 is confirmed at server14.
   124.212 s  Page 3 of job 1 is confirmed at server14.
   158.077 s  Page 4 of job 1 is confirmed at server14.
   191.942 s  server14 asks server15 to store a second copy of job 1 (S).
   191.944 s  server15 tells server14 that it has space for job 1 (V).
   191.945 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   192.109 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
   192.110 s  Page 5 of job 1 is confirmed at server14.
   192.110 s  server14 accepts job 1.
   194.438 s  server14 notifies ws54 that job 1 has been received (e).
   194.439 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 2).
   194.440 s  server15 can't help server14 with job 1 (b).
   194.443 s  server16 reserves disk space for server14's job 1.
   194.443 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c).
   194.446 s  server14 hands job 1 over to server16 via the LAN (a).
   194.612 s  server16 confirms to server14 that it has job 1 on disk (d).
   194.615 s  server14 makes server16 the owner of job 1 (A).
   194.619 s  server16 notifies ws54 that job 1 has been received (e).
   194.619 s  server16 asks server15 and server14 to record job 1 as queued (N).
   194.622 s  server15 confirms to server16 that it has job 1 as queued, with a copy (V).
   194.622 s  server14 confirms to server16 that it has job 1 as queued, with a copy (V).
   194.625 s  server16 tells server14 to forget job 1 (R).
   194.628 s  server14 tells server16 that it has dropped job 1 (D).
   254.439 s  ws54 asks server16 for the image of job 1 (f).
   270.000 s  server16 goes down.
   280.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
   280.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
   284.003 s  server14 declares server16 dead.
   284.003 s  server15 declares server16 dead.
   284.003 s  server15 claims job 1, and asks server14 for its record (C).
   284.004 s  server14 confirms to server15 that it has job 1 as queued, without a copy (V).
   284.005 s  server15 takes job 1 over permanently.
   284.005 s  server15 notifies ws54 that job 1 has been received (e).
   284.005 s  server15 asks server14 to store a second copy of job 1 (S).
   284.006 s  ws54 asks server15 for the image of job 1 (f).
   284.007 s  server14 tells server15 that it has space for job 1 (V).
   284.008 s  server15 gives server14 a second copy of job 1 via the LAN (a).
   284.172 s  server14 confirms to server15 that it has job 1 as queued, with a copy (V).
   307.252 s  server15 sends ws54 the image of job 1, scaled to 300 dpi (a).
   312.306 s  Job 1 is delivered after 5 min 02 s.
   312.306 s  server15 asks server14 to record job 1 as closed (N).
   312.307 s  server14 confirms to server15 that it has job 1 as closed, without a copy (V).
