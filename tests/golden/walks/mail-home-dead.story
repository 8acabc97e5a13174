    10.000 s  pc52 submits job 1 to server16, a fax for ws55 (a).
    10.449 s  server16 asks server14 to store a second copy of job 1 (S).
    10.453 s  server14 tells server16 that it has space for job 1 (V).
    10.456 s  server16 gives server14 a second copy of job 1 via the LAN (a).
    10.905 s  server14 confirms to server16 that it has job 1 as queued, with a copy (V).
    10.908 s  server16 accepts job 1.
    10.908 s  server16 notifies ws55 that job 1 has been received (e).
    60.000 s  server16 goes down.
    70.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
    70.003 s  server15 calls server16 to see whether it is up (t via the PSTN).
    74.003 s  server14 declares server16 dead.
    74.003 s  server14 claims job 1, and asks server15 for its record (C).
    74.003 s  server15 declares server16 dead.
    74.004 s  server15 confirms to server14 that it has job 1 as queued, without a copy (V).
    74.005 s  server14 takes job 1 over permanently.
    74.005 s  server14 notifies ws55 that job 1 has been received (e).
    74.005 s  server14 asks server15 to store a second copy of job 1 (S).
    74.007 s  server15 tells server14 that it has space for job 1 (V).
    74.008 s  server14 gives server15 a second copy of job 1 via the LAN (a).
    74.456 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
   130.909 s  ws55 asks server14 for the image of job 1 (f).
   132.966 s  server14 sends ws55 the image of job 1 (a).
   133.415 s  Job 1 is delivered after 2 min 03 s.
   133.415 s  server14 asks server15 to record job 1 as closed (N).
   133.416 s  server15 confirms to server14 that it has job 1 as closed, without a copy (V).
