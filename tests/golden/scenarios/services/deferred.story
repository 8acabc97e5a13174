    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.224 s  server14 accepts job 1.
    60.000 s  server14 goes down.
    70.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    70.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
    74.001 s  server15 declares server14 dead.
    74.003 s  server16 declares server14 dead.
   120.000 s  server14 is up again.
   120.001 s  server15 reaches server14 via the LAN again.
   120.003 s  server16 reaches server14 via the LAN again.
   314.795 s  server14 starts sending job 1 to fax57 (k).
   331.939 s  Page 1 of job 1 is confirmed at server14.
   331.939 s  Job 1 is delivered after 5 min 22 s.
   334.267 s  server14 tells pc52 that job 1 has been sent (m).
