    10.000 s  pc52 submits job 1 to server15, a fax for pc53 (a).
    10.447 s  server15 accepts job 1.
    10.447 s  server15 notifies pc53 that job 1 has been received (e).
    10.448 s  server15 needs disk space for job 1 and asks server14 and server16 (b, round 1).
    10.450 s  server14 can't help server15 with job 1 (b).
    10.452 s  server16 reserves disk space for server15's job 1.
    10.452 s  server16 has 20.0 MiB free and offers server15 disk space for job 1 (c).
    10.455 s  server15 hands job 1 over to server16 via the LAN (a).
    10.905 s  server16 confirms to server15 that it has job 1 on disk (d).
    60.000 s  server16 goes down.
    70.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
    70.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
    74.003 s  server14 declares server16 dead.
    74.003 s  server15 declares server16 dead.
   130.448 s  pc53 asks server15 for the image of job 1 (f).
   130.449 s  server15 forwards pc53's request for the image of job 1 to server16 and server14 (g).
   610.908 s  server15 asks server16 for the status of job 1 (r, round 1).
   610.908 s  server15 notifies pc53 that job 1 has been received (e).
   674.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
   674.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
   730.448 s  pc53 asks server15 for the image of job 1 (f).
   730.449 s  server15 forwards pc53's request for the image of job 1 to server16 and server14 (g).
  1200.000 s  Job 1 is lost: no copy of it remains.
