    10.000 s  pc52 submits job 1 to server16, a fax for ws55 (a).
    10.449 s  server16 accepts job 1.
    10.449 s  server16 notifies ws55 that job 1 has been received (e).
    10.450 s  server16 needs disk space for job 1 and asks server14 and server15 (b, round 1).
    10.454 s  server14 can't help server16 with job 1 (b).
    10.454 s  server15 reserves disk space for server16's job 1.
    10.454 s  server15 has 20.0 MiB free and offers server16 disk space for job 1 (c).
    10.457 s  server16 hands job 1 over to server15 via the LAN (a).
    10.907 s  server15 confirms to server16 that it has job 1 on disk (d).
    60.000 s  server15 goes down.
    70.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
    74.001 s  server14 declares server15 dead.
    74.003 s  server16 declares server15 dead.
   130.450 s  ws55 asks server16 for the image of job 1 (f).
   130.451 s  server16 forwards ws55's request for the image of job 1 to server15 and server14 (g).
   600.000 s  Job 1 is lost: no copy of it remains.
