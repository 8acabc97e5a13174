    10.000 s  pc52 submits job 1 to server14, a fax for pc53 (a).
    10.223 s  pc52 submits job 2 to server14, a fax for ws54: only the header, as the pages are already there (a).
    10.223 s  pc52 submits job 3 to server14, a fax for ws55: only the header, as the pages are already there (a).
    10.224 s  server14 asks server15 to store a second copy of job 1 (S).
    10.224 s  server14 asks server15 to store a second copy of job 2 (S).
    10.224 s  server14 asks server15 to store a second copy of job 3 (S).
    10.226 s  server15 tells server14 that it has space for job 1 (V).
    10.226 s  server15 tells server14 that it has space for job 2 (V).
    10.226 s  server15 tells server14 that it has space for job 3 (V).
    10.227 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    10.450 s  server14 gives server15 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    10.450 s  server14 gives server15 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    10.451 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
    10.451 s  server15 confirms to server14 that it has job 2 as queued, with a copy (V).
    10.451 s  server15 confirms to server14 that it has job 3 as queued, with a copy (V).
    10.452 s  server14 accepts job 1.
    10.452 s  server14 notifies pc53 that job 1 has been received (e).
    10.452 s  server14 accepts job 2.
    10.452 s  server14 notifies ws54 that job 2 has been received (e).
    10.452 s  server14 accepts job 3.
    10.452 s  server14 notifies ws55 that job 3 has been received (e).
    60.000 s  server14 goes down.
    70.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
    74.001 s  server15 declares server14 dead.
    74.001 s  server15 claims job 1, and asks server16 for its record (C).
    74.001 s  server15 claims job 2, and asks server16 for its record (C).
    74.001 s  server15 claims job 3, and asks server16 for its record (C).
    74.003 s  server16 declares server14 dead.
    74.004 s  server16 confirms to server15 that it has job 1 as queued, without a copy (V).
    74.004 s  server16 confirms to server15 that it has job 2 as queued, without a copy (V).
    74.004 s  server16 confirms to server15 that it has job 3 as queued, without a copy (V).
    74.007 s  server15 takes job 1 over permanently.
    74.007 s  server15 notifies pc53 that job 1 has been received (e).
    74.007 s  server15 asks server16 to store a second copy of job 1 (S).
    74.007 s  server15 takes job 2 over permanently.
    74.007 s  server15 notifies ws54 that job 2 has been received (e).
    74.007 s  server15 asks server16 to store a second copy of job 2 (S).
    74.007 s  server15 takes job 3 over permanently.
    74.007 s  server15 notifies ws55 that job 3 has been received (e).
    74.007 s  server15 asks server16 to store a second copy of job 3 (S).
    74.011 s  server16 tells server15 that it has space for job 1 (V).
    74.011 s  server16 tells server15 that it has space for job 2 (V).
    74.011 s  server16 tells server15 that it has space for job 3 (V).
    74.014 s  server15 gives server16 a second copy of job 1 via the LAN (a).
    74.237 s  server15 gives server16 a second copy of job 2 via the LAN: only the header, as the pages are already there (a).
    74.237 s  server15 gives server16 a second copy of job 3 via the LAN: only the header, as the pages are already there (a).
    74.240 s  server16 confirms to server15 that it has job 1 as queued, with a copy (V).
    74.241 s  server16 confirms to server15 that it has job 2 as queued, with a copy (V).
    74.241 s  server16 confirms to server15 that it has job 3 as queued, with a copy (V).
   130.453 s  pc53 asks server15 for the image of job 1 (f).
   131.481 s  server15 sends pc53 the image of job 1 (a).
   131.705 s  Job 1 is delivered after 2 min 02 s.
   131.705 s  server15 asks server16 to record job 1 as closed (N).
   131.708 s  server16 confirms to server15 that it has job 1 as closed, without a copy (V).
   250.453 s  ws54 asks server15 for the image of job 2 (f).
   251.481 s  server15 sends ws54 the image of job 2 (a).
   251.705 s  Job 2 is delivered after 4 min 02 s.
   251.705 s  server15 asks server16 to record job 2 as closed (N).
   251.708 s  server16 confirms to server15 that it has job 2 as closed, without a copy (V).
   610.000 s  server15 notifies ws55 that job 3 has been received (e).
   610.003 s  server15 deletes job 3: it has expired.
   610.003 s  Job 3 fails after 10 min 00 s.
   610.003 s  server15 asks server16 to record job 3 as closed (N).
   610.006 s  server16 confirms to server15 that it has job 3 as closed, without a copy (V).
   674.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   674.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   674.004 s  The record timer for job 1 fires at server16.
   674.004 s  server16 asks server15 whether it is still needed for job 1 (P).
   674.004 s  The record timer for job 2 fires at server16.
   674.004 s  server16 asks server15 whether it is still needed for job 2 (P).
   674.004 s  The record timer for job 3 fires at server16.
   674.004 s  server16 asks server15 whether it is still needed for job 3 (P).
   731.711 s  The record timer for job 1 fires at server15.
   851.711 s  The record timer for job 2 fires at server15.
