    10.000 s  pc52 submits job 1 to server14, a fax for pc53 (a).
    10.223 s  pc52 submits job 2 to server14, a fax for ws54: only the header, as the pages are already there (a).
    10.223 s  pc52 submits job 3 to server14, a fax for ws55: only the header, as the pages are already there (a).
    10.224 s  server14 accepts job 1.
    10.224 s  server14 accepts job 2.
    10.224 s  server14 accepts job 3.
    10.225 s  server14 needs disk space for job 1 and asks server15 and server16 (b, round 1).
    10.225 s  server14 needs disk space for job 2 and asks server15 and server16 (b, round 2).
    10.225 s  server14 needs disk space for job 3 and asks server15 and server16 (b, round 3).
    10.227 s  server15 has 20.0 MiB free and offers server14 disk space for job 1 (c).
    10.227 s  server15 has 20.0 MiB free and offers server14 disk space for job 2 (c).
    10.227 s  server15 has 20.0 MiB free and offers server14 disk space for job 3 (c).
    10.229 s  server16 can't help server14 with job 1 (b).
    10.229 s  server16 can't help server14 with job 2 (b).
    10.229 s  server16 can't help server14 with job 3 (b).
    10.232 s  server14 hands job 1 over to server15 via the LAN (a).
    10.455 s  server14 hands job 2 over to server15 via the LAN: only the header, as the pages are already there (a).
    10.456 s  server14 hands job 3 over to server15 via the LAN: only the header, as the pages are already there (a).
    10.456 s  server15 confirms to server14 that it has job 1 on disk (d).
    10.457 s  server15 confirms to server14 that it has job 2 on disk (d).
    10.457 s  server15 confirms to server14 that it has job 3 on disk (d).
    10.458 s  server14 notifies pc53 that job 1 has been received (e).
    10.458 s  server14 notifies ws54 that job 2 has been received (e).
    10.458 s  server14 notifies ws55 that job 3 has been received (e).
    60.000 s  server15 goes down.
   130.459 s  pc53 asks server14 for the image of job 1 (f).
   130.460 s  server14 forwards pc53's request for the image of job 1 to server15 (g).
   250.459 s  ws54 asks server14 for the image of job 2 (f).
   250.460 s  server14 forwards ws54's request for the image of job 2 to server15 (g).
   730.459 s  pc53 asks server14 for the image of job 1 (f).
   850.459 s  ws54 asks server14 for the image of job 2 (f).
   900.000 s  Job 1 is lost: no copy of it remains.
   900.000 s  Job 2 is lost: no copy of it remains.
   900.000 s  Job 3 is lost: no copy of it remains.
