    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    70.000 s  server14 goes down.
    70.000 s  The call for job 1 at server14 drops.
    80.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
    84.001 s  server15 declares server14 dead.
   263.768 s  fax57 starts sending job 1 to server15, a fax for pc52 (a).
   280.912 s  Page 1 of job 1 is confirmed at server15.
   299.207 s  Page 2 of job 1 is confirmed at server15.
   317.502 s  Page 3 of job 1 is confirmed at server15.
   335.797 s  Page 4 of job 1 is confirmed at server15.
   354.092 s  Page 5 of job 1 is confirmed at server15.
   354.092 s  server15 accepts job 1.
   356.420 s  server15 notifies pc52 that job 1 has been received (e).
   416.421 s  pc52 asks server15 for the image of job 1 (f).
   421.554 s  server15 sends pc52 the image of job 1 (a).
   422.671 s  Job 1 is delivered after 6 min 53 s.
   684.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
  1288.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
