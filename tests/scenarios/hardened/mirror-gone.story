    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    11.116 s  server14 asks server15 to store a second copy of job 1 (S).
    11.118 s  server15 tells server14 that it has space for job 1 (V).
    11.119 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    11.600 s  server15 goes down.
    11.600 s  The transfer of job 1 from server14 to server15 is interrupted.
    11.600 s  server14 asks server16 to store a second copy of job 1 (S).
    11.604 s  server16 tells server14 that it has space for job 1 (V).
    11.607 s  server14 gives server16 a second copy of job 1 via the LAN (a).
    12.725 s  server16 confirms to server14 that it has job 1 as queued, with a copy (V).
    12.729 s  server14 accepts job 1.
    17.862 s  server14 asks server16 to record job 1 as dialling (N).
    17.865 s  server16 confirms to server14 that it has job 1 as dialling, with a copy (V).
    25.003 s  server16 calls server15 to see whether it is up (t via the PSTN).
    29.003 s  server16 declares server15 dead.
    31.636 s  server14 starts sending job 1 to fax57 (k).
    48.780 s  Page 1 of job 1 is confirmed at server14.
    67.074 s  Page 2 of job 1 is confirmed at server14.
    85.367 s  Page 3 of job 1 is confirmed at server14.
   103.661 s  Page 4 of job 1 is confirmed at server14.
   121.955 s  Page 5 of job 1 is confirmed at server14.
   121.955 s  Job 1 is delivered after 1 min 52 s.
   124.283 s  server14 calls server15 to see whether it is up (t via the PSTN).
   124.283 s  server14 asks server16 to record job 1 as sent (N).
   124.286 s  server16 confirms to server14 that it has job 1 as sent, without a copy (V).
   124.289 s  server14 tells pc52 that job 1 has been sent (m).
   124.290 s  server14 asks server16 to record job 1 as closed (N).
   124.294 s  server16 confirms to server14 that it has job 1 as closed, without a copy (V).
   128.283 s  server14 declares server15 dead.
