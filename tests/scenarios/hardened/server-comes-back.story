    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    61.116 s  server14 asks server15 to store a second copy of job 2 (S).
    61.118 s  server15 tells server14 that it has space for job 2 (V).
    61.119 s  server14 gives server15 a second copy of job 2 via the LAN (a).
    62.236 s  server15 confirms to server14 that it has job 2 as queued, with a copy (V).
    62.237 s  server14 accepts job 2.
    67.370 s  server14 asks server15 to record job 2 as dialling (N).
    67.371 s  server15 confirms to server14 that it has job 2 as dialling, with a copy (V).
    71.373 s  server14 gets a busy signal for job 2.
    71.373 s  server14 asks server15 to record job 2 as to be retried (N).
    71.374 s  server15 confirms to server14 that it has job 2 as to be retried, with a copy (V).
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  server14 asks server15 to store a second copy of job 1 (S).
   114.094 s  server15 tells server14 that it has space for job 1 (V).
   114.095 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   114.177 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
   114.178 s  Page 5 of job 1 is confirmed at server14.
   114.178 s  server14 accepts job 1.
   116.506 s  server14 notifies pc52 that job 1 has been received (e).
   180.000 s  server14 goes down.
   190.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   190.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   194.001 s  server15 declares server14 dead.
   194.001 s  server15 claims job 1, and asks server16 for its record (C).
   194.001 s  server15 claims job 2, and asks server16 for its record (C).
   194.003 s  server16 declares server14 dead.
   194.004 s  server16 confirms to server15 that it has job 1 as queued, without a copy (V).
   194.004 s  server16 confirms to server15 that it has job 2 as queued, without a copy (V).
   194.007 s  server15 takes job 1 over permanently.
   194.007 s  server15 notifies pc52 that job 1 has been received (e).
   194.007 s  server15 asks server16 to store a second copy of job 1 (S).
   194.007 s  server15 takes job 2 over permanently.
   194.007 s  server15 asks server16 to store a second copy of job 2 (S).
   194.011 s  server16 tells server15 that it has space for job 1 (V).
   194.011 s  server16 tells server15 that it has space for job 2 (V).
   194.014 s  server15 gives server16 a second copy of job 1 via the LAN (a).
   194.096 s  server15 gives server16 a second copy of job 2 via the LAN (a).
   194.099 s  server16 confirms to server15 that it has job 1 as queued, with a copy (V).
   195.214 s  server16 confirms to server15 that it has job 2 as to be retried, with a copy (V).
   251.373 s  server15 asks server16 to record job 2 as queued (N).
   251.376 s  server16 confirms to server15 that it has job 2 as queued, with a copy (V).
   256.506 s  server15 asks server16 to record job 2 as dialling (N).
   256.509 s  server16 confirms to server15 that it has job 2 as dialling, with a copy (V).
   270.280 s  server15 starts sending job 2 to fax57 (k).
   287.424 s  Page 1 of job 2 is confirmed at server15.
   305.718 s  Page 2 of job 2 is confirmed at server15.
   324.011 s  Page 3 of job 2 is confirmed at server15.
   342.305 s  Page 4 of job 2 is confirmed at server15.
   360.599 s  Page 5 of job 2 is confirmed at server15.
   360.599 s  Job 2 is delivered after 5 min 01 s.
   362.927 s  server15 asks server16 to record job 2 as sent (N).
   362.930 s  server16 confirms to server15 that it has job 2 as sent, without a copy (V).
   362.933 s  server15 tells pc52 that job 2 has been sent (m).
   362.934 s  server15 asks server16 to record job 2 as closed (N).
   362.938 s  server16 confirms to server15 that it has job 2 as closed, without a copy (V).
   600.000 s  server14 is up again.
   600.000 s  server14 asks server15 to record job 1 as queued (N).
   600.000 s  server14 asks server15 to record job 2 as to be retried (N).
   600.001 s  server15 reaches server14 via the LAN again.
   600.001 s  server15 asks server14 to record job 1 as queued (N).
   600.001 s  server15 tells server14 to forget job 2 (R).
   600.001 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
   600.001 s  server15 confirms to server14 that it has job 2 as closed, without a copy (V).
   600.002 s  server14 confirms to server15 that it has job 1 as queued, with a copy (V).
   600.002 s  server14 tells server15 that it has dropped job 2 (D).
   600.003 s  server16 reaches server14 via the LAN again.
   600.003 s  server15 tells server14 to forget job 1 (R).
   600.003 s  server15 tells server16 to forget job 2 (R).
   600.004 s  server14 tells server15 that it has dropped job 1 (D).
   600.006 s  server16 tells server15 that it has dropped job 2 (D).
   716.508 s  pc52 asks server15 for the image of job 1 (f).
   721.641 s  server15 sends pc52 the image of job 1 (a).
   722.758 s  Job 1 is delivered after 11 min 53 s.
   722.758 s  server15 tells server16 to forget job 1 (R).
   722.761 s  server16 tells server15 that it has dropped job 1 (D).
