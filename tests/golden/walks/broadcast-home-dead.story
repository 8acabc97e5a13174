    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.000 s  pc52 submits job 5 to server16, a fax for ws55 (a).
    10.893 s  pc52 submits job 2 to server14, a fax for fax58: only the header, as the pages are already there (a).
    10.893 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    10.894 s  pc52 submits job 3 to server14, a fax for fax59: only the header, as the pages are already there (a).
    10.895 s  server16 gives server14 a second copy of job 5 via the LAN: only the header, as the pages are already there (a).
    10.895 s  pc52 submits job 4 to server14, a fax for pc53: only the header, as the pages are already there (a).
    10.898 s  server14 confirms to server16 that it has the second copy of job 5 on disk (d).
    10.902 s  server16 accepts job 5.
    10.902 s  server16 notifies ws55 that job 5 has been received (e).
    11.340 s  server14 gives server15 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    11.340 s  server15 confirms to server14 that it has the second copy of job 1 on disk (d).
    11.341 s  server14 gives server15 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    11.341 s  server15 confirms to server14 that it has the second copy of job 2 on disk (d).
    11.341 s  server14 accepts job 1.
    11.343 s  server14 gives server15 a second copy of job 4 via the LAN: only the header, as the pages are already there (a).
    11.343 s  server15 confirms to server14 that it has the second copy of job 3 on disk (d).
    11.343 s  server14 accepts job 2.
    11.344 s  server15 confirms to server14 that it has the second copy of job 4 on disk (d).
    11.344 s  server14 accepts job 3.
    11.345 s  server14 accepts job 4.
    11.345 s  server14 notifies pc53 that job 4 has been received (e).
    13.396 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 5).
    13.397 s  server14 finds no idle line for job 3 and asks server15 and server16 (i, round 6).
    13.398 s  server15 reserves disk space and a line for server14's job 2.
    13.398 s  server15 has an idle line and offers server14 a line for job 2 (j).
    13.400 s  server15 can't help server14 with job 3 (i).
    13.401 s  server16 reserves disk space and a line for server14's job 2.
    13.401 s  server16 has an idle line and offers server14 a line for job 2 (j).
    13.404 s  server14 hands job 2 over to server16 via the LAN (k).
    13.404 s  server16 can't help server14 with job 3 (i).
    13.408 s  No peer can help server14 with job 3 now.
    13.470 s  server16 confirms to server14 that it has job 2 on disk (d).
    15.001 s  The unused reservation at server15 for server14's job 2 is released.
    20.000 s  server14 goes down.
    20.000 s  The call for job 1 at server14 drops.
    27.238 s  server16 starts sending job 2 to fax58 (k).
    30.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    34.001 s  server15 declares server14 dead.
    34.001 s  server15 takes job 1 over permanently.
    34.001 s  server15 gives server16 a second copy of job 1 via the LAN: only the header, as the pages are already there (a).
    34.001 s  server15 takes job 2 over permanently.
    34.001 s  server15 takes job 3 over permanently.
    34.001 s  server15 takes job 4 over permanently.
    34.004 s  server15 asks server16 who is working on job 1, which was server14's (u, round 2).
    34.004 s  server16 confirms to server15 that it has the second copy of job 1 on disk (d).
    34.007 s  server15 gives server16 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    34.007 s  server16 tells server15 that it is not working on job 1 (x, round 2).
    34.011 s  server15 asks server16 who is working on job 2, which was server14's (u, round 4).
    34.011 s  server16 confirms to server15 that it has the second copy of job 2 on disk (d).
    34.011 s  server15 can't tell whether job 1 was delivered.
    34.014 s  server15 gives server16 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    34.014 s  server16 confirms to server15 that it has job 2 on disk (d).
    34.017 s  server15 asks server16 who is working on job 3, which was server14's (u, round 6).
    34.017 s  server16 confirms to server15 that it has the second copy of job 3 on disk (d).
    34.021 s  server15 gives server16 a second copy of job 4 via the LAN: only the header, as the pages are already there (a).
    34.021 s  server16 tells server15 that it is not working on job 3 (x, round 6).
    34.024 s  server15 asks server16 who is working on job 4, which was server14's (u, round 8).
    34.024 s  server16 confirms to server15 that it has the second copy of job 4 on disk (d).
    34.024 s  server15 can't tell whether job 3 was delivered.
    34.027 s  server16 tells server15 that it is not working on job 4 (x, round 8).
    34.031 s  server15 notifies pc53 that job 4 has been received (e).
    36.065 s  server15 finds no idle line for job 3 and asks server16 (i, round 9).
    36.070 s  server16 can't help server15 with job 3 (i).
    36.073 s  No peer can help server15 with job 3 now.
    44.382 s  Page 1 of job 2 is confirmed at server16.
    49.832 s  server15 starts sending job 1 to fax57 (k).
    66.976 s  Page 1 of job 1 is confirmed at server15.
    92.091 s  Page 2 of job 2 is confirmed at server16.
    92.091 s  Job 2 is delivered after 1 min 22 s.
    94.419 s  server16 tells server15 that job 2 has been sent (m).
    94.422 s  server15 acknowledges server16's message about job 2 (y).
    94.422 s  server15 tells pc52 that job 2 has been sent (m).
    94.426 s  server15 tells server16 that job 2 has been sent (m).
    94.429 s  server15 tells server16 that its second copy of job 2 is no longer needed (x, round 3).
    94.429 s  server16 acknowledges server15's message about job 2 (y).
    96.074 s  server15 finds no idle line for job 3 and asks server16 (i, round 10).
    96.078 s  server16 reserves disk space and a line for server15's job 3.
    96.078 s  server16 has an idle line and offers server15 a line for job 3 (j).
    96.082 s  server15 hands job 3 over to server16 via the LAN: only the header, as the pages are already there (k).
    96.085 s  server16 confirms to server15 that it has job 3 on disk (d).
   109.853 s  server16 starts sending job 3 to fax59 (k).
   114.685 s  Page 2 of job 1 is confirmed at server15.
   114.685 s  Job 1 is delivered after 1 min 45 s.
   117.013 s  server15 tells server16 and pc52 that job 1 has been sent (m).
   117.016 s  server15 tells server16 that its second copy of job 1 is no longer needed (x, round 1).
   117.016 s  server16 acknowledges server15's message about job 1 (y).
   126.997 s  Page 1 of job 3 is confirmed at server16.
   131.346 s  pc53 asks server15 for the image of job 4 (f).
   133.400 s  server15 sends pc53 the image of job 4 (a).
   133.847 s  Job 4 is delivered after 2 min 04 s.
   133.847 s  server15 tells server16 that its second copy of job 4 is no longer needed (x, round 7).
   174.706 s  Page 2 of job 3 is confirmed at server16.
   174.706 s  Job 3 is delivered after 2 min 45 s.
   177.034 s  server16 tells server15 that job 3 has been sent (m).
   177.037 s  server15 acknowledges server16's message about job 3 (y).
   177.037 s  server15 tells pc52 that job 3 has been sent (m).
   177.040 s  server15 tells server16 that job 3 has been sent (m).
   177.044 s  server15 tells server16 that its second copy of job 3 is no longer needed (x, round 5).
   177.044 s  server16 acknowledges server15's message about job 3 (y).
   180.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   184.003 s  server16 declares server14 dead.
   190.903 s  ws55 asks server16 for the image of job 5 (f).
   192.957 s  server16 sends ws55 the image of job 5 (a).
   193.404 s  Job 5 is delivered after 3 min 03 s.
   193.404 s  server16 tells server14 that its second copy of job 5 is no longer needed (x, round 1).
   634.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   784.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
