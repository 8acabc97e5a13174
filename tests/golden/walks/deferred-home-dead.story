Mon 20:00:10     10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
Mon 20:00:10     10.224 s  server14 asks server15 to store a second copy of job 1 (S).
Mon 20:00:10     10.226 s  server15 tells server14 that it has space for job 1 (V).
Mon 20:00:10     10.227 s  server14 gives server15 a second copy of job 1 via the LAN (a).
Mon 20:00:10     10.451 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
Mon 20:00:10     10.452 s  server14 accepts job 1.
Mon 20:03       180.000 s  server14 goes down.
Mon 20:03:10    190.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
Mon 20:03:10    190.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
Mon 20:03:14    194.001 s  server15 declares server14 dead.
Mon 20:03:14    194.001 s  server15 claims job 1, and asks server16 for its record (C).
Mon 20:03:14    194.003 s  server16 declares server14 dead.
Mon 20:03:14    194.004 s  server16 confirms to server15 that it has job 1 as queued, without a copy (V).
Mon 20:03:14    194.007 s  server15 takes job 1 over permanently.
Mon 20:03:14    194.007 s  server15 asks server16 to store a second copy of job 1 (S).
Mon 20:03:14    194.011 s  server16 tells server15 that it has space for job 1 (V).
Mon 20:03:14    194.014 s  server15 gives server16 a second copy of job 1 via the LAN (a).
Mon 20:03:14    194.240 s  server16 confirms to server15 that it has job 1 as queued, with a copy (V).
Mon 20:05:01    301.027 s  server15 asks server16 to record job 1 as dialling (N).
Mon 20:05:01    301.030 s  server16 confirms to server15 that it has job 1 as dialling, with a copy (V).
Mon 20:05:14    314.801 s  server15 starts sending job 1 to fax57 (k).
Mon 20:05:31    331.945 s  Page 1 of job 1 is confirmed at server15.
Mon 20:05:31    331.945 s  Job 1 is delivered after 5 min 22 s.
Mon 20:05:34    334.273 s  server15 asks server16 to record job 1 as sent (N).
Mon 20:05:34    334.276 s  server16 confirms to server15 that it has job 1 as sent, without a copy (V).
Mon 20:05:34    334.279 s  server15 tells pc52 that job 1 has been sent (m).
Mon 20:05:34    334.280 s  server15 asks server16 to record job 1 as closed (N).
Mon 20:05:34    334.283 s  server16 confirms to server15 that it has job 1 as closed, without a copy (V).
Mon 20:13:14    794.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
Mon 20:13:14    794.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
Mon 20:13:14    794.004 s  The record timer for job 1 fires at server16.
Mon 20:13:14    794.004 s  server16 asks server15 whether it is still needed for job 1 (P).
