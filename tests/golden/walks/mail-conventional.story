    10.000 s  pc52 submits job 1 to server16, a fax for ws55 (a).
    10.449 s  server16 accepts job 1.
   130.449 s  ws55 asks server16 for the image of job 1 (f).
   132.503 s  server16 sends ws55 the image of job 1 (a).
   132.950 s  Job 1 is delivered after 2 min 03 s.
