    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.000 s  pc52 submits job 5 to server16, a fax for ws55 (a).
    10.892 s  pc52 submits job 2 to server14, a fax for fax58: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 3 to server14, a fax for fax59: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 4 to server14, a fax for pc53: only the header, as the pages are already there (a).
    10.893 s  server14 asks server15 to store a second copy of job 1 (S).
    10.893 s  server14 asks server15 to store a second copy of job 2 (S).
    10.893 s  server14 asks server15 to store a second copy of job 3 (S).
    10.893 s  server14 asks server15 to store a second copy of job 4 (S).
    10.895 s  server16 asks server14 to store a second copy of job 5 (S).
    10.895 s  server15 tells server14 that it has space for job 1 (V).
    10.895 s  server15 tells server14 that it has space for job 2 (V).
    10.895 s  server15 tells server14 that it has space for job 3 (V).
    10.895 s  server15 tells server14 that it has space for job 4 (V).
    10.896 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    10.899 s  server14 tells server16 that it has space for job 5 (V).
    10.902 s  server16 gives server14 a second copy of job 5 via the LAN: only the header, as the pages are already there (a).
    10.906 s  server14 confirms to server16 that it has job 5 as queued, with a copy (V).
    10.909 s  server16 accepts job 5.
    10.909 s  server16 notifies ws55 that job 5 has been received (e).
    11.343 s  server14 gives server15 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    11.343 s  server14 gives server15 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    11.343 s  server14 gives server15 a second copy of job 4 via the LAN: only the header, as the pages are already there (a).
    11.344 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
    11.344 s  server15 confirms to server14 that it has job 2 as queued, with a copy (V).
    11.344 s  server15 confirms to server14 that it has job 3 as queued, with a copy (V).
    11.344 s  server15 confirms to server14 that it has job 4 as queued, with a copy (V).
    11.345 s  server14 accepts job 1.
    11.345 s  server14 accepts job 2.
    11.345 s  server14 accepts job 3.
    11.345 s  server14 accepts job 4.
    11.345 s  server14 notifies pc53 that job 4 has been received (e).
    13.399 s  server14 asks server15 to record job 1 as dialling (N).
    13.400 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 5).
    13.400 s  server15 confirms to server14 that it has job 1 as dialling, with a copy (V).
    13.400 s  server14 finds no idle line for job 3 and asks server15 and server16 (i, round 6).
    13.402 s  server15 reserves disk space and a line for server14's job 2.
    13.402 s  server15 has an idle line and offers server14 a line for job 2 (j).
    13.402 s  server15 can't help server14 with job 3 (i).
    13.404 s  server16 reserves disk space and a line for server14's job 2.
    13.404 s  server16 has an idle line and offers server14 a line for job 2 (j).
    13.404 s  server16 can't help server14 with job 3 (i).
    13.407 s  server14 tells server15 that its help with job 2 is no longer needed (x, round 5).
    13.407 s  server14 hands job 2 over to server16 via the LAN (k).
    13.408 s  No peer can help server14 with job 3 now.
    13.409 s  The unused reservation at server15 for server14's job 2 is released.
    13.474 s  server16 confirms to server14 that it has job 2 on disk (d).
    13.477 s  server14 makes server16 the owner of job 2 (A).
    13.480 s  server16 asks server15 and server14 to record job 2 as queued (N).
    13.483 s  server15 confirms to server16 that it has job 2 as queued, with a copy (V).
    13.483 s  server14 confirms to server16 that it has job 2 as queued, with a copy (V).
    13.487 s  server16 asks server15 to record job 2 as dialling (N).
    13.487 s  server16 tells server14 to delete its copy of job 2 (R).
    13.490 s  server15 confirms to server16 that it has job 2 as dialling, with a copy (V).
    13.490 s  server14 tells server16 that it has dropped job 2 (D).
    13.493 s  server16 tells server14 to forget job 2 (R).
    13.496 s  server14 tells server16 that it has dropped job 2 (D).
    20.000 s  server14 goes down.
    20.000 s  The call for job 1 at server14 drops.
    27.261 s  server16 starts sending job 2 to fax58 (k).
    30.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    34.001 s  server15 declares server14 dead.
    34.001 s  server15 claims job 1, and asks server16 for its record (C).
    34.001 s  server15 claims job 3, and asks server16 for its record (C).
    34.001 s  server15 claims job 4, and asks server16 for its record (C).
    34.004 s  server16 confirms to server15 that it has job 1 as queued, without a copy (V).
    34.004 s  server16 confirms to server15 that it has job 3 as queued, without a copy (V).
    34.004 s  server16 confirms to server15 that it has job 4 as queued, without a copy (V).
    34.007 s  server15 takes job 1 over permanently.
    34.007 s  server15 can't tell whether job 1 was delivered.
    34.007 s  server15 asks server16 to store a second copy of job 1 (S).
    34.007 s  server15 takes job 3 over permanently.
    34.007 s  server15 asks server16 to store a second copy of job 3 (S).
    34.007 s  server15 takes job 4 over permanently.
    34.007 s  server15 notifies pc53 that job 4 has been received (e).
    34.007 s  server15 asks server16 to store a second copy of job 4 (S).
    34.011 s  server16 tells server15 that it has space for job 1 (V).
    34.011 s  server16 tells server15 that it has space for job 3 (V).
    34.011 s  server16 tells server15 that it has space for job 4 (V).
    34.014 s  server15 gives server16 a second copy of job 1 via the LAN: only the header, as the pages are already there (a).
    34.014 s  server15 gives server16 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    34.014 s  server15 gives server16 a second copy of job 4 via the LAN: only the header, as the pages are already there (a).
    34.017 s  server16 confirms to server15 that it has job 1 as queued, with a copy (V).
    34.017 s  server16 confirms to server15 that it has job 3 as queued, with a copy (V).
    34.018 s  server16 confirms to server15 that it has job 4 as queued, with a copy (V).
    36.061 s  server15 asks server16 to record job 1 as dialling (N).
    36.062 s  server15 finds no idle line for job 3 and asks server16 (i, round 4).
    36.064 s  server16 confirms to server15 that it has job 1 as dialling, with a copy (V).
    36.066 s  server16 can't help server15 with job 3 (i).
    36.069 s  No peer can help server15 with job 3 now.
    44.405 s  Page 1 of job 2 is confirmed at server16.
    49.835 s  server15 starts sending job 1 to fax57 (k).
    66.979 s  Page 1 of job 1 is confirmed at server15.
    92.114 s  Page 2 of job 2 is confirmed at server16.
    92.114 s  Job 2 is delivered after 1 min 22 s.
    94.442 s  server16 calls server14 to see whether it is up (t via the PSTN).
    94.442 s  server16 tells server14 that the line of job 2 is free again (L).
    94.442 s  server16 asks server15 to record job 2 as sent (N).
    94.445 s  server15 confirms to server16 that it has job 2 as sent, without a copy (V).
    94.448 s  server16 tells pc52 that job 2 has been sent (m).
    94.451 s  server16 tells server15 to forget job 2 (R).
    94.454 s  server15 tells server16 that it has dropped job 2 (D).
    96.070 s  server15 finds no idle line for job 3 and asks server16 (i, round 5).
    96.075 s  server16 can't help server15 with job 3 (i).
    96.078 s  No peer can help server15 with job 3 now.
    98.442 s  server16 declares server14 dead.
    98.442 s  server16 asks server15 to store a second copy of job 5 (S).
    98.446 s  server15 tells server16 that it has space for job 5 (V).
    98.449 s  server16 gives server15 a second copy of job 5 via the LAN: only the header, as the pages are already there (a).
    98.452 s  server15 confirms to server16 that it has job 5 as queued, with a copy (V).
   114.688 s  Page 2 of job 1 is confirmed at server15.
   114.688 s  Job 1 is delivered after 1 min 45 s.
   117.016 s  server15 asks server16 to record job 1 as sent (N).
   117.019 s  server16 confirms to server15 that it has job 1 as sent, without a copy (V).
   117.022 s  server15 tells pc52 that job 1 has been sent (m).
   117.022 s  server15 asks server16 to record job 3 as dialling (N).
   117.023 s  server15 asks server16 to record job 1 as closed (N).
   117.025 s  server16 confirms to server15 that it has job 3 as dialling, with a copy (V).
   117.026 s  server16 confirms to server15 that it has job 1 as closed, without a copy (V).
   130.796 s  server15 starts sending job 3 to fax59 (k).
   131.346 s  pc53 asks server15 for the image of job 4 (f).
   133.400 s  server15 sends pc53 the image of job 4 (a).
   133.848 s  Job 4 is delivered after 2 min 04 s.
   133.848 s  server15 asks server16 to record job 4 as closed (N).
   133.851 s  server16 confirms to server15 that it has job 4 as closed, without a copy (V).
   147.940 s  Page 1 of job 3 is confirmed at server15.
   190.910 s  ws55 asks server16 for the image of job 5 (f).
   192.964 s  server16 sends ws55 the image of job 5 (a).
   193.411 s  Job 5 is delivered after 3 min 03 s.
   193.411 s  server16 asks server15 to record job 5 as closed (N).
   193.415 s  server15 confirms to server16 that it has job 5 as closed, without a copy (V).
   195.649 s  Page 2 of job 3 is confirmed at server15.
   195.649 s  Job 3 is delivered after 3 min 06 s.
   197.977 s  server15 asks server16 to record job 3 as sent (N).
   197.980 s  server16 confirms to server15 that it has job 3 as sent, without a copy (V).
   197.983 s  server15 tells pc52 that job 3 has been sent (m).
   197.984 s  server15 asks server16 to record job 3 as closed (N).
   197.987 s  server16 confirms to server15 that it has job 3 as closed, without a copy (V).
   634.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   634.004 s  The record timer for job 1 fires at server16.
   634.004 s  server16 asks server15 whether it is still needed for job 1 (P).
   634.004 s  The record timer for job 3 fires at server16.
   634.004 s  server16 asks server15 whether it is still needed for job 3 (P).
   634.004 s  The record timer for job 4 fires at server16.
   634.004 s  server16 asks server15 whether it is still needed for job 4 (P).
   698.442 s  server16 calls server14 to see whether it is up (t via the PSTN).
   698.445 s  The record timer for job 5 fires at server15.
   698.445 s  server15 asks server16 whether it is still needed for job 5 (P).
   717.029 s  The record timer for job 1 fires at server15.
   733.854 s  The record timer for job 4 fires at server15.
   793.418 s  The record timer for job 5 fires at server16.
   797.990 s  The record timer for job 3 fires at server15.
