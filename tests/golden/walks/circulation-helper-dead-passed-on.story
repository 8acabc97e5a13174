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
   240.000 s  server16 is up again.
   240.000 s  server16 asks server15 for the status of job 1 (r, round 1).
   240.003 s  server14 reaches server16 via the LAN again.
   240.003 s  server15 reaches server16 via the LAN again.
   240.003 s  server15 asks server16 for the status of job 1 (r, round 1).
   240.003 s  server15 tells server16 to continue with job 1 (w, round 1).
   240.006 s  server16 confirms to server15 that it has job 1 on disk (d).
   310.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
   310.447 s  server14 accepts job 2.
   326.269 s  server14 starts sending job 2 to fax57 (k).
   343.412 s  Page 1 of job 2 is confirmed at server14.
   373.207 s  Page 2 of job 2 is confirmed at server14.
   373.207 s  Job 2 is delivered after 1 min 03 s.
   375.535 s  server14 tells pc52 that job 2 has been sent (m).
   375.536 s  pc52 submits job 3 to server16, a fax for ws55 (a).
   375.986 s  server16 accepts job 3.
   375.986 s  server16 notifies ws55 that job 3 has been received (e).
   555.987 s  ws55 asks server16 for the image of job 3 (f).
   558.041 s  server16 sends ws55 the image of job 3 (a).
   558.488 s  Job 3 is delivered after 3 min 03 s.
   558.488 s  ws55 tells pc52 that circulated job 3 has been read or sent (R).
   610.908 s  server15 asks server16 for the status of job 1 (r, round 1).
   610.908 s  server15 notifies pc53 that job 1 has been received (e).
   610.909 s  server15 deletes job 1: it has expired.
   610.909 s  Job 1 fails after 10 min 01 s.
   610.909 s  server15 takes job 1 back from server16 (x, round 1).
   610.911 s  server16 confirms to server15 that it has job 1 on disk (d).
   610.912 s  server16 tells server15 that it does not have job 1 (x, round 1).
   610.915 s  server15 takes job 1 back from server16 (x, round 1).
