    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  server14 asks server15 to store a second copy of job 1 (S).
   114.094 s  server15 tells server14 that it has space for job 1 (V).
   114.095 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   114.177 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
   114.178 s  Page 5 of job 1 is confirmed at server14.
   114.178 s  server14 accepts job 1.
   116.506 s  server14 notifies pc52 that job 1 has been received (e).
   116.507 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 2).
   116.509 s  server15 can't help server14 with job 1 (b).
   116.512 s  server16 reserves disk space for server14's job 1.
   116.512 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c).
   116.515 s  server14 hands job 1 over to server16 via the LAN (a).
   116.600 s  server16 confirms to server14 that it has job 1 on disk (d).
   116.603 s  server14 makes server16 the owner of job 1 (A).
   116.606 s  server16 notifies pc52 that job 1 has been received (e).
   116.606 s  server16 asks server15 and server14 to record job 1 as queued (N).
   116.609 s  server15 confirms to server16 that it has job 1 as queued, with a copy (V).
   116.609 s  server14 confirms to server16 that it has job 1 as queued, with a copy (V).
   116.612 s  server16 tells server14 to forget job 1 (R).
   116.616 s  server14 tells server16 that it has dropped job 1 (D).
   150.000 s  server16 goes down.
   160.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
   160.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
   164.003 s  server14 declares server16 dead.
   164.003 s  server15 declares server16 dead.
   164.003 s  server15 claims job 1, and asks server14 for its record (C).
   164.004 s  server14 confirms to server15 that it has job 1 as queued, without a copy (V).
   164.005 s  server15 takes job 1 over permanently.
   164.005 s  server15 notifies pc52 that job 1 has been received (e).
   164.005 s  server15 asks server14 to store a second copy of job 1 (S).
   164.007 s  server14 tells server15 that it has space for job 1 (V).
   164.008 s  server15 gives server14 a second copy of job 1 via the LAN (a).
   164.091 s  server14 confirms to server15 that it has job 1 as queued, with a copy (V).
   300.000 s  pc52 asks server14 which faxes have been received for it (S).
   356.508 s  pc52 asks server15 for the image of job 1 (f).
   361.641 s  server15 sends pc52 the image of job 1 (a).
   362.758 s  Job 1 is delivered after 5 min 53 s.
   362.758 s  server15 asks server14 to record job 1 as closed (N).
   362.759 s  server14 confirms to server15 that it has job 1 as closed, without a copy (V).
