    10.000 s  pc52 submits job 1 to server15, a fax for pc53 (a).
    10.447 s  server15 asks server16 to store a second copy of job 1 (S).
    10.451 s  server16 tells server15 that it has space for job 1 (V).
    10.454 s  server15 gives server16 a second copy of job 1 via the LAN (a).
    10.903 s  server16 confirms to server15 that it has job 1 as queued, with a copy (V).
    10.906 s  server15 accepts job 1.
    10.906 s  server15 notifies pc53 that job 1 has been received (e).
    60.000 s  server15 goes down.
    70.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
    74.001 s  server14 declares server15 dead.
    74.003 s  server16 declares server15 dead.
    74.003 s  server16 claims job 1, and asks server14 for its record (C).
    74.006 s  server14 confirms to server16 that it has job 1 as queued, without a copy (V).
    74.009 s  server16 takes job 1 over permanently.
    74.009 s  server16 notifies pc53 that job 1 has been received (e).
    74.009 s  server16 asks server14 to store a second copy of job 1 (S).
    74.013 s  server14 tells server16 that it has space for job 1 (V).
    74.016 s  server16 gives server14 a second copy of job 1 via the LAN (a).
    74.466 s  server14 confirms to server16 that it has job 1 as queued, with a copy (V).
   130.907 s  pc53 asks server16 for the image of job 1 (f).
   132.964 s  server16 sends pc53 the image of job 1 (a).
   133.413 s  Job 1 is delivered after 2 min 03 s.
   133.413 s  pc53 tells pc52 that circulated job 1 has been read or sent (R).
   133.413 s  The client of job 2 moves from server15 to server14.
   133.413 s  pc53 submits job 2 to server14, a fax for fax57 (a).
   133.413 s  server16 asks server14 to record job 1 as closed (N).
   133.416 s  server14 confirms to server16 that it has job 1 as closed, without a copy (V).
   133.860 s  server14 asks server16 to store a second copy of job 2 (S).
   133.865 s  server16 tells server14 that it has space for job 2 (V).
   133.868 s  server14 gives server16 a second copy of job 2 via the LAN (a).
   134.317 s  server16 confirms to server14 that it has job 2 as queued, with a copy (V).
   134.320 s  server14 accepts job 2.
   136.374 s  server14 asks server16 to record job 2 as dialling (N).
   136.377 s  server16 confirms to server14 that it has job 2 as dialling, with a copy (V).
   150.148 s  server14 starts sending job 2 to fax57 (k).
   167.292 s  Page 1 of job 2 is confirmed at server14.
   197.087 s  Page 2 of job 2 is confirmed at server14.
   197.087 s  Job 2 is delivered after 1 min 04 s.
   199.415 s  server14 asks server16 to record job 2 as sent (N).
   199.418 s  server16 confirms to server14 that it has job 2 as sent, without a copy (V).
   199.421 s  server14 tells pc53 that job 2 has been sent (m).
   199.422 s  pc53 tells pc52 that circulated job 2 has been read or sent (R).
   199.422 s  pc53 submits job 3 to server16, a fax for ws55 (a).
   199.422 s  server14 tells server16 to forget job 2 (R).
   199.425 s  server16 tells server14 that it has dropped job 2 (D).
   199.871 s  server16 asks server14 to store a second copy of job 3 (S).
   199.876 s  server14 tells server16 that it has space for job 3 (V).
   199.879 s  server16 gives server14 a second copy of job 3 via the LAN (a).
   200.328 s  server14 confirms to server16 that it has job 3 as queued, with a copy (V).
   200.331 s  server16 accepts job 3.
   200.331 s  server16 notifies ws55 that job 3 has been received (e).
   380.332 s  ws55 asks server16 for the image of job 3 (f).
   382.386 s  server16 sends ws55 the image of job 3 (a).
   382.833 s  Job 3 is delivered after 3 min 03 s.
   382.833 s  ws55 tells pc52 that circulated job 3 has been read or sent (R).
   382.833 s  server16 tells server14 to forget job 3 (R).
   382.837 s  server14 tells server16 that it has dropped job 3 (D).
   674.001 s  server14 calls server15 to see whether it is up (t via the PSTN).
   674.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
   674.006 s  The record timer for job 1 fires at server14.
   674.006 s  server14 asks server16 whether it is still needed for job 1 (P).
   733.419 s  The record timer for job 1 fires at server16.
