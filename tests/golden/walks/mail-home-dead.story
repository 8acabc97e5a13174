    10.000 s  pc52 submits job 1 to server16, a fax for ws55 (a).
    10.449 s  server16 gives server14 a second copy of job 1 via the LAN (a).
    10.898 s  server14 confirms to server16 that it has the second copy of job 1 on disk (d).
    10.901 s  server16 accepts job 1.
    10.901 s  server16 notifies ws55 that job 1 has been received (e).
    60.000 s  server16 goes down.
    70.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
    70.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
    74.003 s  server14 declares server16 dead.
    74.003 s  server14 takes job 1 over permanently.
    74.003 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    74.003 s  server15 declares server16 dead.
    74.450 s  server14 asks server15 who is working on job 1, which was server16's (u, round 2).
    74.450 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
    74.451 s  server15 tells server14 that it is not working on job 1 (x, round 2).
    74.452 s  server14 notifies ws55 that job 1 has been received (e).
   130.902 s  ws55 asks server14 for the image of job 1 (f).
   132.959 s  server14 sends ws55 the image of job 1 (a).
   133.408 s  Job 1 is delivered after 2 min 03 s.
   133.408 s  server14 tells server15 that its second copy of job 1 is no longer needed (x, round 1).
