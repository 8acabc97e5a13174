    10.000 s  pc52 submits job 1 to server15, a fax for pc53 (a).
    10.447 s  server15 gives server16 a second copy of job 1 via the LAN (a).
    10.896 s  server16 confirms to server15 that it has the second copy of job 1 on disk (d).
    10.899 s  server15 accepts job 1.
    10.899 s  server15 notifies pc53 that job 1 has been received (e).
    60.000 s  server15 goes down.
    70.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
    74.001 s  server14 declares server15 dead.
    74.003 s  server16 declares server15 dead.
    74.003 s  server16 takes job 1 over permanently.
    74.003 s  server16 gives server14 a second copy of job 1 via the LAN (a).
    74.452 s  server16 asks server14 who is working on job 1, which was server15's (u, round 2).
    74.452 s  server14 confirms to server16 that it has the second copy of job 1 on disk (d).
    74.455 s  server14 tells server16 that it is not working on job 1 (x, round 2).
    74.459 s  server16 notifies pc53 that job 1 has been received (e).
   130.900 s  pc53 asks server16 for the image of job 1 (f).
   132.957 s  server16 sends pc53 the image of job 1 (a).
   133.406 s  Job 1 is delivered after 2 min 03 s.
   133.406 s  pc53 tells pc52 that circulated job 1 has been read or sent (R).
   133.406 s  pc53 submits job 2 to server14, a fax for fax57 (a).
   133.406 s  server16 tells server14 that its second copy of job 1 is no longer needed (x, round 1).
   133.853 s  server14 gives server16 a second copy of job 2 via the LAN (a).
   134.302 s  server16 confirms to server14 that it has the second copy of job 2 on disk (d).
   134.306 s  server14 accepts job 2.
   150.128 s  server14 starts sending job 2 to fax57 (k).
   167.272 s  Page 1 of job 2 is confirmed at server14.
   197.066 s  Page 2 of job 2 is confirmed at server14.
   197.066 s  Job 2 is delivered after 1 min 04 s.
   199.394 s  server14 tells server16 and pc53 that job 2 has been sent (m).
   199.395 s  pc53 tells pc52 that circulated job 2 has been read or sent (R).
   199.395 s  pc53 submits job 3 to server16, a fax for ws55 (a).
   199.398 s  server14 tells server16 that its second copy of job 2 is no longer needed (x, round 1).
   199.398 s  server16 acknowledges server14's message about job 2 (y).
   199.845 s  server16 gives server14 a second copy of job 3 via the LAN (a).
   200.294 s  server14 confirms to server16 that it has the second copy of job 3 on disk (d).
   200.297 s  server16 accepts job 3.
   200.297 s  server16 notifies ws55 that job 3 has been received (e).
   380.298 s  ws55 asks server16 for the image of job 3 (f).
   382.352 s  server16 sends ws55 the image of job 3 (a).
   382.800 s  Job 3 is delivered after 3 min 03 s.
   382.800 s  ws55 tells pc52 that circulated job 3 has been read or sent (R).
   382.800 s  server16 tells server14 that its second copy of job 3 is no longer needed (x, round 3).
   674.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
   674.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
