    10.000 s  pc52 submits job 1 to server14, a fax for pc53 (a).
    10.224 s  pc52 submits job 2 to server14, a fax for ws54: only the header, as the pages are already there (a).
    10.224 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    10.225 s  pc52 submits job 3 to server14, a fax for ws55: only the header, as the pages are already there (a).
    10.448 s  server14 gives server15 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    10.448 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
    10.449 s  server14 gives server15 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    10.449 s  server15 confirms to server14 that it has the second copy of job 2 on disk (d).
    10.449 s  server14 accepts job 1.
    10.449 s  server14 notifies pc53 that job 1 has been received (e).
    10.450 s  server15 confirms to server14 that it has the second copy of job 3 on disk (d).
    10.450 s  server14 accepts job 2.
    10.450 s  server14 notifies ws54 that job 2 has been received (e).
    10.451 s  server14 accepts job 3.
    10.451 s  server14 notifies ws55 that job 3 has been received (e).
    60.000 s  server14 goes down.
    70.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
    74.001 s  server15 declares server14 dead.
    74.001 s  server15 takes job 1 over permanently.
    74.001 s  server15 gives server16 a second copy of job 1 via the LAN (a).
    74.001 s  server15 takes job 2 over permanently.
    74.001 s  server15 takes job 3 over permanently.
    74.003 s  server16 declares server14 dead.
    74.227 s  server15 asks server16 who is working on job 1, which was server14's (u, round 2).
    74.227 s  server16 confirms to server15 that it has the second copy of job 1 on disk (d).
    74.230 s  server15 gives server16 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    74.230 s  server16 tells server15 that it is not working on job 1 (x, round 2).
    74.233 s  server15 asks server16 who is working on job 2, which was server14's (u, round 4).
    74.233 s  server16 confirms to server15 that it has the second copy of job 2 on disk (d).
    74.233 s  server15 notifies pc53 that job 1 has been received (e).
    74.237 s  server15 gives server16 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    74.237 s  server16 tells server15 that it is not working on job 2 (x, round 4).
    74.240 s  server15 asks server16 who is working on job 3, which was server14's (u, round 6).
    74.240 s  server16 confirms to server15 that it has the second copy of job 3 on disk (d).
    74.240 s  server15 notifies ws54 that job 2 has been received (e).
    74.243 s  server16 tells server15 that it is not working on job 3 (x, round 6).
    74.247 s  server15 notifies ws55 that job 3 has been received (e).
   130.450 s  pc53 asks server15 for the image of job 1 (f).
   131.478 s  server15 sends pc53 the image of job 1 (a).
   131.702 s  Job 1 is delivered after 2 min 02 s.
   131.702 s  server15 tells server16 that its second copy of job 1 is no longer needed (x, round 1).
   250.451 s  ws54 asks server15 for the image of job 2 (f).
   251.479 s  server15 sends ws54 the image of job 2 (a).
   251.703 s  Job 2 is delivered after 4 min 02 s.
   251.703 s  server15 tells server16 that its second copy of job 2 is no longer needed (x, round 3).
   610.000 s  server15 notifies ws55 that job 3 has been received (e).
   610.003 s  server15 deletes job 3: it has expired.
   610.003 s  Job 3 fails after 10 min 00 s.
   610.003 s  server15 tells server16 that its second copy of job 3 is no longer needed (x, round 5).
   674.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   674.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
