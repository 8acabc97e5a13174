    10.000 s  server14 goes down.
    20.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    24.001 s  server15 declares server14 dead.
    73.768 s  fax57 starts sending job 1 to server15, a fax for pc52 (a).
    90.912 s  Page 1 of job 1 is confirmed at server15.
   109.207 s  Page 2 of job 1 is confirmed at server15.
   127.502 s  Page 3 of job 1 is confirmed at server15.
   145.797 s  Page 4 of job 1 is confirmed at server15.
   164.092 s  Page 5 of job 1 is confirmed at server15.
   164.092 s  server15 accepts job 1.
   166.420 s  server15 notifies pc52 that job 1 has been received (e).
   226.421 s  pc52 asks server15 for the image of job 1 (f).
   231.554 s  server15 sends pc52 the image of job 1 (a).
   232.671 s  Job 1 is delivered after 2 min 53 s.
   624.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
  1228.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
